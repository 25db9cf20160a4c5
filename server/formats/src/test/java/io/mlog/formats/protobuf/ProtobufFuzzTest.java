package io.mlog.formats.protobuf;

import io.mlog.formats.RecordFuzzing;

final class ProtobufFuzzTest extends RecordFuzzing {
    ProtobufFuzzTest() {
        super(Examples::parse);
        sample(
                Examples.resource("order.proto"),
                "{'counts':{'a':0,'':-1},'stops':{'-5':{'city_name':'Orléans'}},'parts':[{'card':'x'}]}",
                "{'points':0,'rank':'1e2','deltas':['-9223372036854775808'],'state':'LOST'}",
                "{'weights':[0.1,'NaN'],'BLOB':'/+8=','bigId':'18446744073709551615'}",
                "{'at':'2026-01-31T12:00:00.120Z','took':'-0.000001s','total':'0'}",
                "{'extra':{'a':[1.5,null,'x',true,{'b':{}},[]]},'gift':true,'price':-0.0}");
        sample(
                Examples.resource("legacy.proto"),
                "{'id':1,'line':[{'text':'a','inner':{'id':2,'small':-1}}],'pair':{'left':'3'}}",
                "{'id':1,'name':'n','marks':['1'],'sizes':[2,3],'colors':{'true':'GREEN'}}");
        sample(
                Examples.PROTO3
                        + "message M { repeated sint32 a = 1; map<uint32, M> b = 2; oneof c { bytes d = 3; } }",
                "{'a':[-1],'b':{'7':{'d':'AA=='}}}");
    }
}
