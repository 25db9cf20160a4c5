"""Does with librdkafka what the class RunningClients does with Kafka's Java clients."""
import itertools
import os
import sys
import threading

from confluent_kafka import Consumer, KafkaException, Producer

address, topic, protocols = sys.argv[1:]
common = {"bootstrap.servers": address, "reconnect.backoff.max.ms": 1000}


def say(line):
    os.write(1, f"{line}\n".encode())


def consume(protocol):
    settings = {"group.id": f"{topic}.{protocol}", "auto.offset.reset": "earliest", "auto.commit.interval.ms": 200}
    if protocol != "classic":
        settings["group.protocol"] = protocol
    consumer = Consumer(common | settings)
    consumer.subscribe([topic])
    while True:
        record = consumer.poll(1)
        if record is not None and not record.error():
            say(f"{protocol} read {record.value().decode()}")
        elif record is not None and record.error().fatal():
            say(f"failed {record.error()}")


def delivered(error, record):
    say(f"failed {error}" if error else f"acknowledged {record.value().decode()}")


def transact(value):
    transactional.begin_transaction()
    transactional.produce(f"{topic}.transactions", value)
    transactional.commit_transaction()
    say(f"committed {value}")


for each in protocols.split(","):
    threading.Thread(target=consume, args=[each], daemon=True).start()
producer = Producer(common | {"enable.idempotence": True})
transactional = Producer(common | {"transactional.id": topic})
transactional.init_transactions()
numbers = itertools.count()
for command in map(str.strip, sys.stdin):
    if command == "send":
        for number in itertools.islice(numbers, 10):
            producer.produce(topic, str(number), on_delivery=delivered)
        producer.flush()
        continue
    try:
        transact(command)
    except KafkaException as failure:
        say(f"transaction rejected: {failure.args[0].name()}")
        transactional.abort_transaction()
        transact(command)
