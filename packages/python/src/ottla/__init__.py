"""A Kafka-wire-compatible broker for tests: `ottla.start()`, or the pytest fixture `ottla`."""

from ._broker import Broker, BrokerTime, Fault, Snapshot, start
from ._control import ConditionError, OttlaError
from ._values import (
    ClusterBroker,
    Duration,
    GroupMember,
    Header,
    ProducedRecord,
    ReceivedRecord,
    Record,
    RecordedRequest,
    Topic,
)

__all__ = [
    "Broker",
    "BrokerTime",
    "ClusterBroker",
    "ConditionError",
    "Duration",
    "Fault",
    "GroupMember",
    "Header",
    "OttlaError",
    "ProducedRecord",
    "ReceivedRecord",
    "Record",
    "RecordedRequest",
    "Snapshot",
    "Topic",
    "start",
]
