// kafkajs over TLS: ADDRESS TOPIC VALUE writes the value and prints the first record, as a member of group TOPIC.
// The environment has CA, and CERTIFICATE or MECHANISM, LOGIN and PASSWORD.
const fs = require("node:fs");
const { Kafka, logLevel } = require("kafkajs");

const [address, topic, value] = process.argv.slice(2);
const { CA, CERTIFICATE, MECHANISM, LOGIN, PASSWORD } = process.env;
const own = CERTIFICATE ? fs.readFileSync(CERTIFICATE) : undefined;
const kafka = new Kafka({
  brokers: [address],
  logLevel: logLevel.NOTHING,
  connectionTimeout: 30000,
  ssl: { ca: fs.readFileSync(CA), cert: own, key: own },
  sasl: MECHANISM ? { mechanism: MECHANISM.toLowerCase(), username: LOGIN, password: PASSWORD } : undefined,
});

async function main() {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value }] });
  await producer.disconnect();

  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const first = await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) });
  });
  console.log(first);
  await consumer.disconnect();
}

main();
