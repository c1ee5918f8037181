"""A Kafka-wire-compatible broker for tests: `ottla.start()`, or the pytest fixture `ottla`."""

from ._async import AsyncBroker, AsyncFault, start_async
from ._attach import attach
from ._broker import Broker, BrokerTime, Fault, Snapshot
from ._control import ConditionError, OttlaError
from ._findings import Finding
from ._security import Security
from ._start import start
from ._turbulence import Turbulence
from ._values import (
    ClusterBroker,
    ClusterController,
    Duration,
    GroupMember,
    Header,
    ProducedRecord,
    ReceivedRecord,
    Record,
    RecordedRequest,
    Topic,
)
from ._warnings import OttlaWarning

__all__ = [
    "AsyncBroker",
    "AsyncFault",
    "Broker",
    "BrokerTime",
    "ClusterBroker",
    "ClusterController",
    "ConditionError",
    "Duration",
    "Fault",
    "Finding",
    "GroupMember",
    "Header",
    "OttlaError",
    "OttlaWarning",
    "ProducedRecord",
    "ReceivedRecord",
    "Record",
    "RecordedRequest",
    "Security",
    "Snapshot",
    "Topic",
    "Turbulence",
    "attach",
    "start",
    "start_async",
]
