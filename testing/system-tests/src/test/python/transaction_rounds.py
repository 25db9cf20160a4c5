"""Does with librdkafka what the class TransactionRounds does with Kafka's Java clients."""
import sys

from confluent_kafka import Consumer, Producer

PARTITIONS = 3
address, topic = sys.argv[1:]
producer = Producer({"bootstrap.servers": address, "transactional.id": topic})
consumer = Consumer({"bootstrap.servers": address, "group.id": topic, "auto.offset.reset": "earliest"})


def write(value):
    producer.begin_transaction()
    for partition in range(PARTITIONS):
        producer.produce(topic, value, partition=partition)
    producer.flush()


producer.init_transactions()
consumer.subscribe([topic])
for line in sys.stdin:
    write("aborted")
    producer.abort_transaction()
    write(line.strip())
    producer.commit_transaction()
    values = []
    while len(values) < PARTITIONS:
        record = consumer.poll(1)
        if record is not None and not record.error():
            values.append(record.value().decode())
    print("read", *values, flush=True)
consumer.close()
