"""Conditions and IDs with confluent-kafka, a binding of librdkafka.

Each command prints "ready", waits for a line of stdin, and finally prints "result NUMBER".
increment ADDRESSES TOPIC KEY NAME: increments a counter until stdin ends; the result is the acknowledged increments
absent ADDRESSES TOPIC KEY COUNT: COUNT producers try to create the key; the result is how many succeeded
ids ADDRESSES TOPIC COUNT: sends the IDs from COUNT - 1 down to 0; the result is how many were acknowledged
"""

import http.client
import itertools
import sys
import threading
import urllib.error
import urllib.request

from confluent_kafka import KafkaError, Producer

command, addresses, topic = sys.argv[1:4]


def connect(**settings):
    producer = Producer(
        {
            "bootstrap.servers": addresses,
            "enable.idempotence": True,
            "partitioner": "murmur2",
            "reconnect.backoff.max.ms": 200,
            "log_level": 0,
            **settings,
        }
    )
    producer.list_topics(topic, timeout=60)
    return producer


def await_start():
    print("ready", flush=True)
    sys.stdin.readline()


def send(producer, key, value, headers, results):
    producer.produce(topic, value, key, headers=headers, on_delivery=lambda error, _: results.append(error))


def is_stored(error):
    assert error is None or error.code() == KafkaError.INVALID_RECORD, error
    return error is None


def look_up(key, brokers):
    """The counter's value and the condition for its next record, or None if the broker cannot say."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"http://{next(brokers)}/v1/topics/{topic}/keys/{key}", timeout=10) as response:
            return int(response.read()), response.headers["ETag"].strip('"')
    except urllib.error.HTTPError as error:
        assert error.code == 404 or error.code >= 500, error
        return (0, "absent") if error.code == 404 else None
    except (OSError, http.client.HTTPException):
        return None


def increment(key):
    producer = connect()
    await_start()
    end = threading.Thread(target=sys.stdin.read)
    end.start()
    brokers = itertools.cycle(addresses.split(","))
    acknowledged = 0
    for attempt in itertools.count():
        if not end.is_alive() and acknowledged > 0:
            return acknowledged
        current = look_up(key, brokers)
        if current:
            results = []
            headers = {"mlog.if.offset": current[1], "mlog.id": f"{sys.argv[5]}-{attempt}"}
            send(producer, key, str(current[0] + 1), headers, results)
            producer.flush()
            acknowledged += is_stored(results[0])


def create(key, count):
    producers = [connect() for _ in range(count)]
    await_start()
    results = []
    for producer in producers:
        send(producer, key, "librdkafka", {"mlog.if.offset": "absent"}, results)
    for producer in producers:
        producer.flush()
    assert len(results) == count
    return sum(map(is_stored, results))


def send_ids(count):
    producer = connect(**{"compression.type": "lz4", "batch.num.messages": 7})
    await_start()
    results = []
    for number in reversed(range(count)):
        send(producer, f"key-{number}", str(number), {"mlog.id": f"id-{number}"}, results)
        if number % 21 == 0:
            producer.flush()
    return results.count(None)


if command == "increment":
    result = increment(sys.argv[4])
elif command == "absent":
    result = create(sys.argv[4], int(sys.argv[5]))
else:
    result = send_ids(int(sys.argv[4]))
print("result", result, flush=True)
