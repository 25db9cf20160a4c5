"""kafka-python over TLS: ADDRESS TOPIC VALUE writes the value and prints the first record, as a member of group TOPIC.

The environment has CA, and CERTIFICATE or MECHANISM, LOGIN and PASSWORD.
"""
import sys
from os import environ

from kafka import KafkaConsumer, KafkaProducer

address, topic, value = sys.argv[1:]
settings = dict(
    bootstrap_servers=address,
    api_version_auto_timeout_ms=30000,
    security_protocol="SASL_SSL" if environ["MECHANISM"] else "SSL",
    ssl_cafile=environ["CA"],
    ssl_certfile=environ["CERTIFICATE"] or None,
    ssl_keyfile=environ["CERTIFICATE"] or None,
    sasl_mechanism=environ["MECHANISM"] or None,
    sasl_plain_username=environ["LOGIN"],
    sasl_plain_password=environ["PASSWORD"],
)

producer = KafkaProducer(acks="all", **settings)
producer.send(topic, value.encode()).get()
producer.close()

consumer = KafkaConsumer(topic, group_id=topic, auto_offset_reset="earliest", fetch_max_wait_ms=50, **settings)
print(next(consumer).value.decode())
consumer.close()
