"""Starts the image with the Kafka module of Testcontainers, and runs a command with its address. Arguments: IMAGE KIND COMMAND…"""

import subprocess
import sys

from testcontainers.kafka import KafkaContainer

image, kind, *command = sys.argv[1:]
container = KafkaContainer(image)
with container.with_kraft() if kind == "KRaft" else container as kafka:
    subprocess.run([*command, kafka.get_bootstrap_server()], check=True)
