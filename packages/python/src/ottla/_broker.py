"""A broker or cluster, with one method for each operation of the control API."""

import sys
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from ._calls import raise_if_cancelled
from ._control import BLOCKED, ConditionError, Control, OttlaError, is_in_event_loop, seconds_of, without_none
from ._findings import Finding, finding
from ._process import Process
from ._records import Encoder, Predicates, is_list
from ._security import read_security
from ._turbulence import Turbulence, turbulence_of
from ._unchecked import unchecked
from ._values import (
    ClusterBroker,
    ClusterController,
    Duration,
    GroupMember,
    ProducedRecord,
    ReceivedRecord,
    RecordedRequest,
    RecordLike,
    Serializer,
    Topic,
    cluster_broker,
    cluster_controller,
    received_record,
    recorded_request,
)
from ._warnings import OttlaWarning, warn

type _Node = int | Literal["controller", "store"]


class ModuleNames:
    """In a test, the fixture `ottla` hides the module, so it has the module's names too."""

    ConditionError = ConditionError
    OttlaError = OttlaError
    OttlaWarning = OttlaWarning
    Topic = Topic

    # For a type checker, this would make every misspelt method valid.
    if not TYPE_CHECKING:

        def __getattr__(self, name):
            module = sys.modules[__package__]
            if name in module.__all__:
                return getattr(module, name)
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")


_API_VERSION = 2
"""That of the control API."""


@dataclass(frozen=True)
class Snapshot:
    id: str


class BrokerTime(NamedTuple):
    now: datetime
    ahead: timedelta


class Fault:
    """An active fault rule."""

    def __init__(self, control: Control, fault_id: str) -> None:
        self._control = control
        self._id = fault_id

    def wait(self, count: int | None = None, *, timeout: Duration | None = None) -> int:
        """Waits until the rule has changed `count` requests, by default one. Returns how many it has changed."""
        return int(self._control.call("fault/wait", {"fault": self._id, "count": count, "timeout": timeout})["count"])

    def remove(self) -> None:
        self._control.call("fault/remove", {"fault": self._id})


class Broker(ModuleNames):
    """A running broker or cluster. A wait raises `ConditionError` after its `timeout`, by default 10 seconds."""

    def __init__(self, process: Process, control: Control) -> None:
        self._process = process
        self._control = control
        self._is_stopped = False
        self._has_begun_stop = False
        self._stopping = threading.RLock()
        overview = control.overview()
        if overview.get("apiVersion") != _API_VERSION:
            raise OttlaError("the broker is from another release than this package: install the same release of both")
        self._has_warnings_of_start: bool = overview["hasWarnings"]
        self.bootstrap_servers: str = overview["bootstrapServers"]
        self.addresses: list[str] = overview["addresses"]
        self.cluster_id: str = overview["clusterId"]
        self.schema_registry_url: str | None = overview.get("schemaRegistryUrl")
        self.proxy_url: str | None = overview.get("proxyUrl")
        self.missing: list[str] = overview["missing"]
        """The APIs and versions of `release` that Ottla does not have."""
        self.security = None if process.keys is None else read_security(Path(process.keys), self.bootstrap_servers)
        settings = {} if self.security is None else self.security.client_config
        self.client_config = {**settings, "bootstrap.servers": self.bootstrap_servers}
        """What a client of confluent-kafka needs to connect, also with `security`."""

    def __enter__(self) -> Broker:
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        try:
            self._kill_if_frozen()
            with suppress(OttlaError):
                if error is None:
                    self.report_warnings()
                elif isinstance(error, AssertionError) and (text := self.transcript()):
                    error.add_note(f"The last requests to {self.bootstrap_servers}:\n{text}")
        finally:
            # The failure of the test is the better report.
            self._stop(checks=error is None)

    def __repr__(self) -> str:
        return f"<ottla.Broker {self.bootstrap_servers}>"

    @property
    def is_running(self) -> bool:
        return not self._is_stopped and self._process.is_running

    @property
    def log(self) -> str:
        """The last lines that the broker has printed."""
        return self._process.output

    def stop(self) -> None:
        """Stops the broker and its forks after `check_reads`, and waits until they have ended. Can be repeated."""
        self._stop(checks=True)

    def _stop(self, *, checks: bool) -> None:
        with self._stopping:
            self._has_begun_stop = True
            try:
                self._kill_if_frozen()
                if checks and self in unchecked:
                    self._check_at_end()
                elif checks and self.is_running:
                    # Finds misspelt faults. Without a read, the stop of a broker that does not answer is no failure.
                    self._control.call_if_answered("checkReads")
            finally:
                unchecked.discard(self)
                if self._control.fork is None:
                    unchecked.difference_update(each for each in unchecked.copy() if each._process is self._process)
                    self._process.stop()
                    self._process.check_stopped()
                elif self.is_running:
                    self._control.call("stop")
                self._is_stopped = True

    def _kill_if_frozen(self) -> None:
        """Otherwise each call at the end of a test would wait for its own time limit."""
        if self.is_running and self._control.is_frozen():
            self._process.kill()

    def clear(self) -> None:
        """Removes records, faults and recorded requests. Clients stay connected."""
        self._control.call("clear")

    def reset(self) -> None:
        """Closes the connections of clients, and returns to the state after the start."""
        self._control.call("reset")

    def snapshot(self) -> Snapshot:
        """Saves the current state for `restore` and `fork`."""
        return Snapshot(self._control.call("snapshot")["snapshot"])

    def restore(self, snapshot: Snapshot) -> None:
        self._control.call("restore", {"snapshot": snapshot.id})

    def remove_snapshot(self, snapshot: Snapshot) -> None:
        """Frees the memory of a snapshot, which otherwise stays until the broker stops."""
        self._control.call("snapshot/remove", {"snapshot": snapshot.id})

    def fork(self, snapshot: Snapshot | None = None) -> Broker:
        """Starts another broker with the state of this one or of a snapshot."""
        fork = self._control.call("fork", {"snapshot": snapshot and snapshot.id})
        # The fork can end with this broker.
        unchecked.add(self)
        return Broker(self._process, replace(self._control, fork=fork["broker"]))

    def create_topics(self, *topics: str | Topic) -> None:
        self._control.call("createTopics", {"topics": [topic_json(topic) for topic in topics]})

    def advance_clock(self, duration: Duration, *, expire: bool | Sequence[str] = False) -> BrokerTime:
        """Moves the broker's time forward. `expire` lets connected members of all groups, or of these, time out."""
        time = self._control.call("clock/advance", {"duration": duration, "expire": expire})
        now = datetime.fromtimestamp(time["now"] / 1000, UTC)
        return BrokerTime(now, timedelta(milliseconds=time["ahead"]))

    def produce(
        self,
        topic: str,
        *records: RecordLike,
        key_serializer: Serializer | None = None,
        value_serializer: Serializer | None = None,
    ) -> list[ProducedRecord]:
        """Appends records, each a value or a `Record`, or lists of them. A missing topic is created."""
        encoder = Encoder(topic, {"key": key_serializer, "value": value_serializer})
        listed = [encoder.record(each) for given in records for each in (given if is_list(given) else [given])]
        answer = self._control.call("produce", {"topic": topic, "records": listed})
        return [ProducedRecord(each["partition"], each["offset"]) for each in answer["records"]]

    def records(
        self,
        topic: str,
        match: RecordLike | None = None,
        *,
        key_serializer: Serializer | None = None,
        value_serializer: Serializer | None = None,
    ) -> list[ReceivedRecord]:
        """The committed records of a topic by partition and offset, or those that match."""
        __tracebackhide__ = True
        return self._read("records", topic, match, {"key": key_serializer, "value": value_serializer}, {})

    def check_reads(self) -> None:
        """Raises if a read has overlooked the records of a similar topic, or its match has another encoding.

        The fixtures and `stop` call it. The read cannot tell, because the application may still create the topic.
        """
        __tracebackhide__ = True
        unchecked.discard(self)
        self._control.call("checkReads")

    def _check_at_end(self) -> None:
        __tracebackhide__ = True
        has_read = self in unchecked
        unchecked.discard(self)
        if self.is_running:
            self._kill_if_frozen()
            self.check_reads()
        elif has_read and self._process.has_died:
            raise OttlaError("the reads of the test are not checked, because the broker has died")

    def wait_for_records(
        self,
        topic: str,
        match: RecordLike | Sequence[RecordLike] | None = None,
        *,
        count: int | None = None,
        exact: bool | None = None,
        ordered: bool | None = None,
        timeout: Duration | None = None,
        during: Duration | None = None,
        key_serializer: Serializer | None = None,
        value_serializer: Serializer | None = None,
    ) -> list[ReceivedRecord]:
        """Waits for `count` matching records, or for one record for each match of a list. Earlier records count too.

        A match is a value, a compiled pattern, a function of the record, or a `Record`. `exact` fails if there are
        more records. `during` then watches for more: `count=0, during="1 s"` is none during that time.
        `ordered=False` accepts the records of a list in any order.
        """
        __tracebackhide__ = True
        options = {"count": count, "exact": exact, "ordered": ordered, "timeout": timeout, "during": during}
        serializers = {"key": key_serializer, "value": value_serializer}
        found = self._read("waitForRecords", topic, match, serializers, options)
        if (during or (timeout and not found)) and is_in_event_loop():
            warn(OttlaWarning(BLOCKED))
        return found

    def _read(
        self,
        operation: str,
        topic: str,
        match: object,
        serializers: Mapping[str, Serializer | None],
        options: Mapping[str, object],
    ) -> list[ReceivedRecord]:
        __tracebackhide__ = True
        predicates = Predicates()
        encoder = Encoder(topic, serializers, predicates)
        wanted: object = None
        if match is not None:
            wanted = [encoder.record(each) for each in match] if is_list(match) else encoder.record(match)
        parameters = {"topic": topic, "match": wanted, "predicates": predicates.described or None, **options}
        unchecked.add(self)
        answer = self._control.call(operation, parameters)
        while "questions" in answer:
            raise_if_cancelled()
            answers = [predicates.answer(each) for each in answer["questions"]]
            step = {"wait": answer["wait"], "answers": answers}
            answer = self._control.call("wait/answer", step, seconds_of(options))
        return [received_record(each) for each in answer["records"]]

    def wait_for_topic(self, topic: str, *, timeout: Duration | None = None) -> None:
        __tracebackhide__ = True
        self._control.call("waitForTopic", {"topic": topic, "timeout": timeout})

    def wait_for_group(
        self, group: str, *, members: int | None = None, timeout: Duration | None = None
    ) -> list[GroupMember]:
        """Waits until the group is stable with this number of members; by default, with at least one."""
        __tracebackhide__ = True
        answer = self._control.call("waitForGroup", {"group": group, "members": members, "timeout": timeout})
        return [GroupMember(each["memberId"], each["clientId"]) for each in answer["members"]]

    def wait_for_zero_lag(
        self, group: str, *, topics: Sequence[str] | None = None, timeout: Duration | None = None
    ) -> None:
        """Waits until the group has committed the end offsets of `topics`; by default, of all its topics."""
        __tracebackhide__ = True
        self._control.call("waitForZeroLag", {"group": group, "topics": topics, "timeout": timeout})

    def wait_for_transaction(
        self, transactional_id: str, *, timeout: Duration | None = None
    ) -> Literal["committed", "aborted"]:
        """Waits until the last transaction of the producer has ended."""
        __tracebackhide__ = True
        answer = self._control.call("waitForTransaction", {"transactionalId": transactional_id, "timeout": timeout})
        result: Literal["committed", "aborted"] = answer["result"]
        return result

    def add_fault(
        self,
        *,
        api: str | Sequence[str] | None = None,
        version: int | None = None,
        client_id: str | None = None,
        topic: str | None = None,
        partition: int | None = None,
        group: str | None = None,
        transactional_id: str | None = None,
        node_id: int | None = None,
        call: int | None = None,
        times: int | None = None,
        probability: float | None = None,
        seed: int | None = None,
        error: str | int | None = None,
        handled: bool | None = None,
        delay: Duration | None = None,
        close: Literal["before", "after"] | None = None,
        truncate: int | None = None,
        answer: Literal[False] | Mapping[str, Any] | None = None,
        throttle: Duration | None = None,
        max_bytes: int | None = None,
        corrupt: Literal[True] | None = None,
        event: Literal["leaderMoves", "coordinatorMoves", "memberExpires"] | None = None,
        disk: Literal["read", "write", "sync"] | None = None,
        remote_storage: Literal["unreachable", "denied", "full", "slow", "absent", "damaged"] | None = None,
    ) -> Fault:
        """Makes requests fail. The parameters up to `seed` select the requests, and the others are the effect."""
        rule = {
            "api": api,
            "version": version,
            "clientId": client_id,
            "topic": topic,
            "partition": partition,
            "group": group,
            "transactionalId": transactional_id,
            "nodeId": node_id,
            "call": call,
            "times": times,
            "probability": probability,
            "seed": seed,
            "error": error,
            "handled": handled,
            "delay": delay,
            "close": close,
            "truncate": truncate,
            "answer": answer,
            "throttle": throttle,
            "maxBytes": max_bytes,
            "corrupt": corrupt,
            "event": event,
            "disk": disk,
            "remoteStorage": remote_storage,
        }
        return Fault(self._control, self._control.call("addFault", rule)["fault"])

    def clear_faults(self) -> None:
        self._control.call("clearFaults")

    def findings(self, *, allow: Sequence[str] = ()) -> list[Finding]:
        """What clients have done that would hurt in production, except for the allowed kinds."""
        return [finding(each) for each in self._findings(allow)["findings"]]

    def assert_no_findings(self, *, allow: Sequence[str] = ()) -> None:
        """Raises `ConditionError` if there are findings other than the allowed kinds."""
        __tracebackhide__ = True
        answer = self._findings(allow)
        if answer["findings"]:
            raise ConditionError(answer["text"], "findings")

    def _findings(self, allow: Sequence[str]) -> Any:
        return self._control.call("findings", {"allow": [allow] if isinstance(allow, str) else list(allow)})

    def start_turbulence(self, seed: int | None = None) -> int:
        """Makes the broker often do what a healthy cluster does rarely. Returns the seed, by default a random one."""
        return int(self._control.call("startTurbulence", {"seed": seed})["seed"])

    def stop_turbulence(self) -> Turbulence:
        """Ends the turbulence. Can be repeated."""
        return turbulence_of(self._control.call("stopTurbulence"))

    def explain(self, group: str) -> str:
        """One line for each state change of a group, with its reason."""
        return str(self._control.call("explain", {"group": group})["text"])

    def requests(self, last: int | None = None) -> list[RecordedRequest]:
        """The last requests of clients with their answers, oldest first."""
        return [recorded_request(each) for each in self._control.call("requests", {"last": last})["requests"]]

    def transcript(self, last: int | None = None) -> str:
        """The same as text."""
        return str(self._control.call("transcript", {"last": last})["text"])

    def clear_requests(self) -> None:
        """Removes the recorded requests, which `reset` and `restore` keep."""
        self._control.call("clearRequests")

    def report_warnings(self) -> None:
        """Issues the broker's new warnings about the test as `OttlaWarning`. Every other method does that too."""
        self._control.call("warnings")

    def brokers(self) -> list[ClusterBroker]:
        """The brokers of a cluster. This method and the following ones need the option `brokers`."""
        return [cluster_broker(each) for each in self._control.call("brokers")["brokers"]]

    def leader(self, topic: str, partition: int = 0, *, timeout: Duration | None = None) -> ClusterBroker:
        """Waits until the partition has a running leader."""
        __tracebackhide__ = True
        parameters = {"topic": topic, "partition": partition, "timeout": timeout}
        return cluster_broker(self._control.call("leader", parameters))

    def wait_for_replicas(self, topic: str | None = None, *, timeout: Duration | None = None) -> None:
        """Waits until all replicas of a topic are in sync; by default, of all topics."""
        __tracebackhide__ = True
        self._control.call("waitForReplicas", {"topic": topic, "timeout": timeout})

    def kill_broker(self, node_id: int) -> ClusterBroker:
        """Ends a broker at once, like kill -9."""
        return cluster_broker(self._control.call("broker/kill", {"nodeId": node_id}))

    def stop_broker(self, node_id: int) -> ClusterBroker:
        """Stops a broker after others have taken over its partitions."""
        return cluster_broker(self._control.call("broker/stop", {"nodeId": node_id}))

    def restart_broker(self, node_id: int) -> ClusterBroker:
        """Starts a broker with its data, and stops it first if it runs."""
        return cluster_broker(self._control.call("broker/restart", {"nodeId": node_id}))

    def pause_broker(self, node_id: int) -> ClusterBroker:
        """Suspends a broker with open connections, like kill -STOP."""
        return cluster_broker(self._control.call("broker/pause", {"nodeId": node_id}))

    def resume_broker(self, node_id: int) -> ClusterBroker:
        return cluster_broker(self._control.call("broker/resume", {"nodeId": node_id}))

    def controllers(self) -> list[ClusterController]:
        return [cluster_controller(each) for each in self._control.call("controllers")["controllers"]]

    def active_controller(self, *, timeout: Duration | None = None) -> ClusterController:
        """Waits until a controller leads; by default, for 15 seconds."""
        __tracebackhide__ = True
        return cluster_controller(self._control.call("activeController", {"timeout": timeout}))

    def kill_controller(self, node_id: int) -> ClusterController:
        """Ends a controller at once, like kill -9."""
        return cluster_controller(self._control.call("controller/kill", {"nodeId": node_id}))

    def stop_controller(self, node_id: int) -> ClusterController:
        """Stops a controller, and lets another one take over."""
        return cluster_controller(self._control.call("controller/stop", {"nodeId": node_id}))

    def restart_controller(self, node_id: int) -> ClusterController:
        """Starts a controller with its data, and stops it first if it runs."""
        return cluster_controller(self._control.call("controller/restart", {"nodeId": node_id}))

    def pause_controller(self, node_id: int) -> ClusterController:
        """Suspends a controller with open connections, like kill -STOP."""
        return cluster_controller(self._control.call("controller/pause", {"nodeId": node_id}))

    def resume_controller(self, node_id: int) -> ClusterController:
        """Lets a paused controller continue."""
        return cluster_controller(self._control.call("controller/resume", {"nodeId": node_id}))

    def cut(self, nodes: _Node | Sequence[_Node], from_: _Node | Sequence[_Node] | None = None) -> None:
        """Stops the traffic between `nodes` and `from_`; by default, all other nodes. Clients reach every broker."""
        self._control.call("cut", {"nodes": nodes, "from": from_})

    def heal(self) -> None:
        """Ends all cuts."""
        self._control.call("heal")


def topic_json(topic: str | Topic) -> dict[str, Any]:
    if isinstance(topic, str):
        return {"name": topic}
    if not isinstance(topic, Topic):
        raise TypeError(f"a topic must be a name or a Topic, not {topic!r}")
    return without_none({"name": topic.name, "partitions": topic.partitions, "config": topic.config})
