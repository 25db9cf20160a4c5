// Two clients of the schema registry for the client matrix: confluent | kafkajs
// SerializerProcess.java describes the requests.
const fs = require("node:fs");
const https = require("node:https");
const readline = require("node:readline");
const { Kafka, logLevel } = require("kafkajs");

const HEADER = "__value_schema_id";

function connection({ settings }) {
  const ca = settings["schema.registry.ssl.truststore.location"];
  return {
    url: settings["schema.registry.url"],
    userInfo: settings["basic.auth.user.info"],
    agent: ca && new https.Agent({ ca: fs.readFileSync(ca) }),
  };
}

// Each library makes a new client for every request, so that nothing is answered from its cache.
function confluent() {
  // The package's index also loads the cloud SDKs, which package.json leaves out.
  const part = (name) => require("@confluentinc/schemaregistry/dist/" + name);
  const { SchemaRegistryClient } = part("schemaregistry-client");
  const { SerdeType, HeaderSchemaIdSerializer } = part("serde/serde");
  const { AvroSerializer, AvroDeserializer } = part("serde/avro");
  const { JsonSerializer, JsonDeserializer } = part("serde/json");
  const { ProtobufSerializer, ProtobufDeserializer } = part("serde/protobuf");
  const protobuf = require("@bufbuild/protobuf");
  const wellKnown = require("@bufbuild/protobuf/wkt");
  const { fileDesc } = require("@bufbuild/protobuf/codegenv2");

  function client(request) {
    const { url, userInfo, agent } = connection(request);
    return new SchemaRegistryClient({
      baseURLs: [url],
      basicAuthCredentials: userInfo && { credentialsSource: "USER_INFO", userInfo },
      createAxiosDefaults: { httpsAgent: agent },
    });
  }

  // What the code that protoc generates would define.
  function messages(request) {
    const files = new Map([["google/protobuf/timestamp.proto", wellKnown.file_google_protobuf_timestamp]]);
    for (const file of protobuf.fromJsonString(wellKnown.FileDescriptorSetSchema, request.descriptors).file) {
      const bytes = Buffer.from(protobuf.toBinary(wellKnown.FileDescriptorProtoSchema, file));
      files.set(file.name, fileDesc(bytes.toString("base64"), file.dependency.map((name) => files.get(name))));
    }
    return protobuf.createMutableRegistry(...files.values());
  }

  const register = (request) =>
    client(request).register(request.subject, { schemaType: request.type, schema: request.schema, references: request.references });

  async function serializer(request) {
    const config = request.inHeader ? { schemaIdSerializer: HeaderSchemaIdSerializer } : {};
    if (request.type === "PROTOBUF") {
      const registry = messages(request);
      const writer = new ProtobufSerializer(client(request), SerdeType.VALUE, { ...config, registry, autoRegisterSchemas: true });
      const message = registry.getMessage(request.message);
      return (value, headers) => writer.serialize(request.topic, protobuf.fromJson(message, value), headers);
    }
    // These two would otherwise guess a schema from the value.
    const useSchemaId = await register(request);
    const Serializer = request.type === "AVRO" ? AvroSerializer : JsonSerializer;
    const writer = new Serializer(client(request), SerdeType.VALUE, { ...config, useSchemaId, validate: true });
    return (value, headers) => writer.serialize(request.topic, value, headers);
  }

  function deserializer(request) {
    const Deserializer = { AVRO: AvroDeserializer, JSON: JsonDeserializer, PROTOBUF: ProtobufDeserializer }[request.type];
    const reader = new Deserializer(client(request), SerdeType.VALUE, { useLatestVersion: request.asReader, validate: true });
    return async ({ value, headers }) => {
      const read = await reader.deserialize(request.topic, value, headers);
      if (request.type !== "PROTOBUF") return read;
      return protobuf.toJson(messages(request).getMessage(read.$typeName), read, { useProtoFieldName: true });
    };
  }

  return { register, serializer, deserializer };
}

function kafkajs() {
  const { SchemaRegistry } = require("@kafkajs/confluent-schema-registry");

  function client(request) {
    const { url, userInfo, agent } = connection(request);
    const [username, password] = userInfo?.split(":") ?? [];
    return new SchemaRegistry({ host: url, auth: userInfo && { username, password }, agent });
  }

  async function register(request) {
    const { type, schema, references, subject } = request;
    return (await client(request).register({ type, schema, references }, { subject })).id;
  }

  async function serializer(request) {
    const id = await register(request);
    const registry = client(request);
    return (value) => registry.encode(id, value);
  }

  function deserializer(request) {
    const registry = client(request);
    const options = request.asReader ? { AVRO: { readerSchema: JSON.parse(request.schema) } } : undefined;
    return ({ value }) => registry.decode(value, options);
  }

  return { register, serializer, deserializer };
}

const library = { confluent, kafkajs }[process.argv[2]]();

async function serialized(request) {
  const write = await library.serializer(request);
  const messages = [];
  for (const value of request.values) {
    const headers = {};
    messages.push({ value: await write(value, headers), headers });
  }
  return messages;
}

async function deserialized(request, messages) {
  const read = library.deserializer(request);
  const values = [];
  for (const message of messages) values.push(await read(message));
  return values;
}

async function roundTrip(request) {
  const { topic } = request;
  const kafka = new Kafka({ brokers: request.servers.split(","), logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: await serialized(request) });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const messages = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
    consumer.run({ eachMessage: async ({ message }) => messages.push(message) === request.values.length && resolve() });
  });
  await consumer.disconnect();
  return deserialized(request, messages);
}

const bytes = (text) => Buffer.from(text, "base64");
const commands = {
  register: library.register,
  serialize: async (request) =>
    (await serialized(request)).map(({ value, headers }) => ({
      value: value.toString("base64"),
      header: headers[HEADER]?.toString("base64"),
    })),
  deserialize: (request) =>
    deserialized(
      request,
      request.records.map(({ value, header }) => ({ value: bytes(value), headers: header ? { [HEADER]: bytes(header) } : {} })),
    ),
  roundTrip,
};

(async () => {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const request = JSON.parse(line);
    const response = await commands[request.command](request).then(
      (result) => ({ result }),
      (error) => {
        console.error(error.stack);
        return { error: `${error.status ?? ""} ${error.message}` };
      },
    );
    console.log(request.number, JSON.stringify(response));
  }
})();
