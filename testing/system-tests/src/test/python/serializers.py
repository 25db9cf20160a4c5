"""Confluent's serializers for the client matrix. SerializerProcess.java describes the requests."""
import base64
import json
import sys
import time
import traceback

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

HEADER = "__value_schema_id"


def message_class(request):
    """What the code that protoc generates would define."""
    pool = descriptor_pool.Default()
    for file in json_format.Parse(request["descriptors"], descriptor_pb2.FileDescriptorSet()).file:
        pool.AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(request["message"]))


def registry(request):
    """A new client, so that nothing is answered from its cache."""
    names = {
        "schema.registry.url": "url",
        "basic.auth.user.info": "basic.auth.user.info",
        "schema.registry.ssl.truststore.location": "ssl.ca.location",
    }
    return SchemaRegistryClient({names[name]: value for name, value in request["settings"].items() if name in names})


def schema(request):
    return Schema(request["schema"], request["type"], [SchemaReference(**each) for each in request["references"]])


def register(request):
    return registry(request).register_schema(request["subject"], schema(request))


def serializer(request):
    conf = {"schema.id.serializer": header_schema_id_serializer} if request["inHeader"] else {}
    if request["type"] == "AVRO":
        return AvroSerializer(registry(request), schema(request), conf=conf)
    if request["type"] == "JSON":
        return JSONSerializer(schema(request), registry(request), conf=conf)
    message = message_class(request)
    protobuf = ProtobufSerializer(message, registry(request), conf)
    return lambda value, context: protobuf(json_format.ParseDict(value, message()), context)


def deserializer(request):
    if request["type"] == "AVRO":
        return AvroDeserializer(registry(request), request["schema"] if request["asReader"] else None)
    if request["type"] == "JSON":
        return JSONDeserializer(None, schema_registry_client=registry(request))
    # Without a client, this deserializer would not ask the registry at all.
    protobuf = ProtobufDeserializer(message_class(request), schema_registry_client=registry(request))
    return lambda data, context: json_format.MessageToDict(protobuf(data, context), preserving_proto_field_name=True)


def serialized(request):
    write = serializer(request)
    for value in request["values"]:
        # The serializer adds its header to the context's list, which the caller must pass on to the producer.
        context = SerializationContext(request["topic"], MessageField.VALUE, [])
        yield write(value, context), context.headers


def deserialized(request, records):
    read = deserializer(request)
    return [read(data, SerializationContext(request["topic"], MessageField.VALUE, headers)) for data, headers in records]


def serialize(request):
    def text(data):
        return base64.b64encode(data).decode()

    return [
        {"value": text(data), "header": text(dict(headers)[HEADER]) if headers else None}
        for data, headers in serialized(request)
    ]


def deserialize(request):
    return deserialized(
        request,
        [
            (base64.b64decode(each["value"]), [(HEADER, base64.b64decode(each["header"]))] if each["header"] else None)
            for each in request["records"]
        ],
    )


def round_trip(request):
    servers = {"bootstrap.servers": request["servers"]}
    failures = []
    producer = Producer({**servers, "enable.idempotence": True})
    for data, headers in serialized(request):
        producer.produce(request["topic"], data, headers=headers, on_delivery=lambda e, _: e and failures.append(e))
    assert not producer.flush(60) and not failures, failures
    consumer = Consumer({**servers, "group.id": "none", "enable.auto.commit": False, "fetch.wait.max.ms": 50})
    consumer.assign([TopicPartition(request["topic"], 0, OFFSET_BEGINNING)])
    records = []
    deadline = time.monotonic() + 60
    while len(records) < len(request["values"]) and time.monotonic() < deadline:
        record = consumer.poll(1)
        if record is not None and not record.error():
            records.append((record.value(), record.headers()))
    consumer.close()
    return deserialized(request, records)


COMMANDS = {"register": register, "serialize": serialize, "deserialize": deserialize, "roundTrip": round_trip}

for line in sys.stdin:
    asked = json.loads(line)
    try:
        response = {"result": COMMANDS[asked["command"]](asked)}
    except Exception as error:
        traceback.print_exc()
        response = {"error": f"{type(error).__name__}: {error}"}
    print(asked["number"], json.dumps(response), flush=True)
