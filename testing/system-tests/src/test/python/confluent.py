"""Lines of stdin to a topic, or a topic to stdout, with confluent-kafka.

write ADDRESS TOPIC | read ADDRESS TOPIC COUNT | group ADDRESS TOPIC COUNT GROUP | admin ADDRESS TOPIC
copy ADDRESS TOPIC COUNT GROUP: in transactions, as ScriptTransactions.java says
resume ADDRESS TOPIC GROUP: joins, waits for a line of stdin, then reads the record at the committed offset
"""
import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic


def write(address, topic):
    failures = []
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True})
    for line in sys.stdin.buffer:
        value = line.rstrip(b"\n")
        while True:
            try:
                producer.produce(
                    topic, value, partition=0, on_delivery=lambda e, _: failures.append(e) if e else None
                )
                break
            except BufferError:
                producer.poll(0.1)
        producer.poll(0)
    left = producer.flush(60)
    if left or failures:
        sys.exit(f"{left} records were not delivered; failures: {failures[:3]}")


def read(address, topic, count):
    # Assigned, not subscribed: the group is only a setting that the library insists on.
    consumer = Consumer({"bootstrap.servers": address, "group.id": "none", "enable.auto.commit": False})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    deadline = time.monotonic() + 60
    while count and time.monotonic() < deadline:
        record = consumer.poll(1)
        if record is None:
            continue
        if record.error():
            sys.exit(f"{record.error()}")
        sys.stdout.buffer.write((record.value() or b"") + b"\n")
        count -= 1
    consumer.close()
    sys.exit(1 if count else 0)


def poll_as_member(consumer, topic, timeout):
    """Subscribes again if the coordinator moves during the OffsetFetch request, which librdkafka does not retry."""
    record = consumer.poll(timeout)
    while record is not None and record.error() and record.error().code() == KafkaError.NOT_COORDINATOR:
        consumer.unsubscribe()
        consumer.subscribe([topic])
        record = consumer.poll(timeout)
    return record


def read_as_member(address, topic, count, group):
    consumer = Consumer(
        {"bootstrap.servers": address, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    consumer.subscribe([topic])
    deadline = time.monotonic() + 60
    while count and time.monotonic() < deadline:
        record = poll_as_member(consumer, topic, 1)
        if record is None:
            continue
        if record.error():
            sys.exit(f"{record.error()}")
        sys.stdout.buffer.write((record.value() or b"") + b"\n")
        count -= 1
    consumer.commit(asynchronous=False)
    consumer.close()
    sys.exit(1 if count else 0)


def resume(address, topic, group):
    def wait_before_offset_fetch(*_):
        print("assigned", flush=True)
        sys.stdin.readline()

    consumer = Consumer({"bootstrap.servers": address, "group.id": group, "enable.auto.commit": False})
    consumer.subscribe([topic], on_assign=wait_before_offset_fetch)
    record = consumer.poll(60)
    assert record is not None, "no record within a minute"
    assert not record.error(), record.error()
    print(record.value().decode())
    consumer.close()


def copy(address, topic, count, group):
    def new_producer():
        made = Producer({"bootstrap.servers": address, "transactional.id": group + "-script"})
        made.init_transactions(60)
        return made

    def begin(value, offset):
        producer.begin_transaction()
        producer.produce(topic + "-copy", value, partition=0)
        assert producer.flush(60) == 0  # An abort would drop what is not sent yet.
        producer.send_offsets_to_transaction([TopicPartition(topic, 0, offset)], consumer.consumer_group_metadata(), 60)

    producer = new_producer()
    consumer = Consumer(  # read_committed is its default.
        {"bootstrap.servers": address, "group.id": group, "auto.offset.reset": "earliest", "enable.auto.commit": False}
    )
    consumer.subscribe([topic])
    for _ in range(count):
        record = poll_as_member(consumer, topic, 60)
        assert record is not None, "no record within a minute"
        assert not record.error(), record.error()
        begin(record.value(), record.offset() + 1)
        producer.commit_transaction(60)
        begin(b"aborted", 0)
        producer.abort_transaction(60)
    begin(b"fenced", 0)
    new_producer()
    try:
        producer.commit_transaction(60)
        sys.exit("a fenced producer has committed")
    except KafkaException as e:
        assert e.args[0].code() == KafkaError._FENCED, e
    consumer.close()


def administer(address, topic):
    admin = AdminClient({"bootstrap.servers": address})
    own = topic + "-admin"

    def done(futures):
        return [future.result(30) for future in futures.values()]

    done(admin.create_topics([NewTopic(own, num_partitions=2, replication_factor=1)]))
    done(admin.create_partitions([NewPartitions(own, 3)]))
    assert len(admin.list_topics(own, timeout=30).topics[own].partitions) == 3
    resource = ConfigResource(ConfigResource.Type.TOPIC, own, set_config={"retention.ms": "7200000"})
    done(admin.alter_configs([resource]))
    # Another broker may be asked, which learns of the change a moment later.
    deadline = time.monotonic() + 30
    retention = None
    while retention != "7200000":
        assert time.monotonic() < deadline, retention
        retention = done(admin.describe_configs([ConfigResource(ConfigResource.Type.TOPIC, own)]))[0]["retention.ms"].value
    done(admin.delete_topics([own]))
    deadline = time.monotonic() + 30
    while own in admin.list_topics(timeout=30).topics:  # whichever broker is asked
        assert time.monotonic() < deadline
        time.sleep(0.05)


command, address, topic = sys.argv[1:4]
if command == "write":
    write(address, topic)
elif command == "read":
    read(address, topic, int(sys.argv[4]))
elif command == "group":
    read_as_member(address, topic, int(sys.argv[4]), sys.argv[5])
elif command == "resume":
    resume(address, topic, sys.argv[4])
elif command == "copy":
    copy(address, topic, int(sys.argv[4]), sys.argv[5])
else:
    administer(address, topic)
