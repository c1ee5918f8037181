"""Connects once with each config in a file, and prints a line with `result ok` or `result refused` for each."""
import json
import sys
from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient

for each in json.load(open(sys.argv[1])):
    admin = AdminClient({**each["config"], "log_level": 0})
    try:
        admin.list_topics(timeout=6)
        print("result ok", flush=True)
    except KafkaException:
        print("result refused", flush=True)
