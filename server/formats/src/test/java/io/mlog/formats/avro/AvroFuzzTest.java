package io.mlog.formats.avro;

import static io.mlog.formats.avro.Examples.field;
import static io.mlog.formats.avro.Examples.record;

import io.mlog.formats.RecordFuzzing;
import java.util.List;

final class AvroFuzzTest extends RecordFuzzing {
    AvroFuzzTest() {
        super(text -> AvroSchema.parse(text, List.of()));
        sample(
                "{'type':'array','items':['null','boolean','int','long','float','double','string','bytes']}",
                "[null,true,-1,12345678901,1.5,1e300,'é€😀',{'bytes':'AAEC'},{'float':'NaN'}]");
        sample(
                "{'type':'map','values':{'type':'array','items':'null'}}",
                "{'a':[null,null],'':[]}");
        sample(
                record(
                        "Node",
                        field("id", "'long','default':7"),
                        field("next", "['null','Node'],'default':null")),
                "{'id':1,'next':{'next':{'Node':{}}}}");
        sample(
                "[%s,%s,{'type':'map','values':['A','B']}]"
                        .formatted(
                                record("A", field("a", "'int'")),
                                record("B", field("a", "['A','B','string']"))),
                "{'a':{'a':{'a':'x'}}}",
                "{'k':{'a':1}}");
        sample(
                "{'type':'enum','name':'shop.State','symbols':['NEW','OPEN'],'default':'NEW'}",
                "'OPEN'");
        sample("{'type':'fixed','name':'Hash','size':3}", "'AAEC'");
        logical("'bytes','precision':20,'scale':2", "decimal", "-12.5,'1e3'");
        logical("'fixed','name':'Price','size':8,'precision':18,'scale':4", "decimal", "0.0001");
        logical("'fixed','name':'Id','size':16", "uuid", "'01234567-89ab-cdef-0123-456789abcdef'");
        logical("'int'", "date", "'2026-01-31',7");
        logical("'int'", "time-millis", "'14:30:00.120'");
        logical("'long'", "time-micros", "'14:30:00.000001'");
        logical("'long'", "timestamp-millis", "'2026-01-31T14:30:00+01:00',9223372036854775807");
        logical("'long'", "timestamp-nanos", "'1969-01-31T14:30:00.5Z'");
        logical("'long'", "local-timestamp-micros", "'2026-01-31T14:30:00'");
    }

    private void logical(String type, String name, String values) {
        sample(
                "{'type':'array','items':{'type':%s,'logicalType':'%s'}}".formatted(type, name),
                "[" + values + "]");
    }
}
