"""A broker for asyncio tests. Each call runs in its own thread, so that the application in the event loop goes on."""

import asyncio
import threading
from collections.abc import Callable, Coroutine, Generator
from concurrent.futures import Future
from contextlib import suppress
from typing import Any, Concatenate

from ._broker import Broker, Fault, ModuleNames, Snapshot
from ._calls import Call, Waiter, cancellation, check_awaited, open_calls
from ._control import ConditionError
from ._start import start
from ._values import Duration
from ._warnings import collected, warn


async def _in_thread[R](work: Callable[[], R], waiter: Waiter | None = None) -> R:
    """Not in the loop's executor: its few threads limit concurrent waits, and the loop's end waits for them."""
    __tracebackhide__ = True
    future: Future[R] = Future()
    future.set_running_or_notify_cancel()
    warnings: list[Warning] = []
    is_cancelled = threading.Event()

    def run() -> None:
        collected.set(warnings)
        cancellation.set(is_cancelled)
        try:
            future.set_result(work())
        except BaseException as error:
            future.set_exception(error)

    waiter = waiter or Waiter()
    future.add_done_callback(waiter.wake)
    threading.Thread(target=run, name="ottla call", daemon=True).start()
    try:
        await waiter
        # `result` would add its frames to the report of the test.
        if (failure := future.exception()) is not None:
            raise failure
        return future.result()
    except asyncio.CancelledError:
        is_cancelled.set()
        future.add_done_callback(_stop_if_broker)
        raise
    finally:
        for warning in warnings.copy():
            warn(warning)


def _stop_if_broker(future: Future[Any]) -> None:
    """The caller of a cancelled start or fork has no way to stop its broker."""
    if future.exception() is None and isinstance(started := future.result(), AsyncBroker):
        started.sync.stop()


def _awaitable[**P, R](
    method: Callable[Concatenate[Broker, P], R],
) -> Callable[Concatenate[AsyncBroker, P], Coroutine[Any, Any, R]]:
    def call(self: AsyncBroker, /, *args: P.args, **kwargs: P.kwargs) -> Coroutine[Any, Any, R]:
        return self._later(method.__name__, lambda: method(self.sync, *args, **kwargs))

    call.__name__, call.__doc__ = method.__name__, method.__doc__
    return call


class AsyncFault:
    """An active fault rule."""

    def __init__(self, broker: AsyncBroker, fault: Fault) -> None:
        self._broker = broker
        self._fault = fault

    def wait(self, count: int | None = None, *, timeout: Duration | None = None) -> Coroutine[Any, Any, int]:
        return self._broker._later("wait", lambda: self._fault.wait(count, timeout=timeout))

    def remove(self) -> Coroutine[Any, Any, None]:
        return self._broker._later("remove", self._fault.remove)


def _with_fault[**P](
    method: Callable[Concatenate[Broker, P], Fault],
) -> Callable[Concatenate[AsyncBroker, P], Coroutine[Any, Any, AsyncFault]]:
    def call(self: AsyncBroker, /, *args: P.args, **kwargs: P.kwargs) -> Coroutine[Any, Any, AsyncFault]:
        return self._later(method.__name__, lambda: AsyncFault(self, method(self.sync, *args, **kwargs)))

    return call


class AsyncBroker(ModuleNames):
    """Has the attributes and methods of `Broker`; the methods must be awaited."""

    def __init__(self, broker: Broker) -> None:
        self.sync = broker
        """The same broker for code outside of the event loop."""
        self.bootstrap_servers = broker.bootstrap_servers
        self.addresses = broker.addresses
        self.cluster_id = broker.cluster_id
        self.schema_registry_url = broker.schema_registry_url
        self.proxy_url = broker.proxy_url
        self.missing = broker.missing
        self.security = broker.security
        self.client_config = broker.client_config
        self._lineage: tuple[AsyncBroker, ...] = (self,)

    async def __aenter__(self) -> AsyncBroker:
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        try:
            await _in_thread(lambda: self.sync.__exit__(kind, error, trace))
            if error is None:
                self._check_finished()
        finally:
            # An earlier failure is the better report.
            with suppress(RuntimeError):
                self._check_finished()

    def __repr__(self) -> str:
        return f"<ottla.AsyncBroker {self.bootstrap_servers}>"

    @property
    def is_running(self) -> bool:
        return self.sync.is_running

    @property
    def log(self) -> str:
        return self.sync.log

    def _later[R](self, name: str, work: Callable[[], R]) -> Coroutine[Any, Any, R]:
        call = Call(name, self._lineage)

        async def run() -> R:
            __tracebackhide__ = True
            try:
                return await _in_thread(work, call.begin())
            except Exception as error:
                if call.is_check or isinstance(error, ConditionError):
                    is_stopped = any(each.sync._has_begun_stop for each in self._lineage)
                    call.fail(error, is_cut_off=is_stopped and not isinstance(error, ConditionError))
                raise

        open_calls.add(call)
        return run()

    def _check_awaited(self) -> None:
        check_awaited(lambda call: self in call.brokers)

    def _check_finished(self) -> None:
        """The test can still await the other calls, so only the end of a run of pytest checks them."""
        check_awaited(lambda call: self in call.brokers and not call.is_unfinished)

    def stop(self) -> Coroutine[Any, Any, None]:
        """Like `Broker.stop`. The test can still await the calls that have begun."""

        def work() -> None:
            self.sync.stop()
            check_awaited(lambda call: self in call.brokers and call.task is None)

        return self._later("stop", work)

    def fork(self, snapshot: Snapshot | None = None) -> Coroutine[Any, Any, AsyncBroker]:
        def work() -> AsyncBroker:
            fork = AsyncBroker(self.sync.fork(snapshot))
            # The fork can end with this broker, which then checks its calls.
            fork._lineage += self._lineage
            return fork

        return self._later("fork", work)

    add_fault = _with_fault(Broker.add_fault)
    clear = _awaitable(Broker.clear)
    reset = _awaitable(Broker.reset)
    snapshot = _awaitable(Broker.snapshot)
    restore = _awaitable(Broker.restore)
    remove_snapshot = _awaitable(Broker.remove_snapshot)
    create_topics = _awaitable(Broker.create_topics)
    advance_clock = _awaitable(Broker.advance_clock)
    produce = _awaitable(Broker.produce)
    records = _awaitable(Broker.records)
    check_reads = _awaitable(Broker.check_reads)
    wait_for_records = _awaitable(Broker.wait_for_records)
    wait_for_topic = _awaitable(Broker.wait_for_topic)
    wait_for_group = _awaitable(Broker.wait_for_group)
    wait_for_zero_lag = _awaitable(Broker.wait_for_zero_lag)
    wait_for_transaction = _awaitable(Broker.wait_for_transaction)
    clear_faults = _awaitable(Broker.clear_faults)
    findings = _awaitable(Broker.findings)
    assert_no_findings = _awaitable(Broker.assert_no_findings)
    start_turbulence = _awaitable(Broker.start_turbulence)
    stop_turbulence = _awaitable(Broker.stop_turbulence)
    explain = _awaitable(Broker.explain)
    requests = _awaitable(Broker.requests)
    transcript = _awaitable(Broker.transcript)
    clear_requests = _awaitable(Broker.clear_requests)
    report_warnings = _awaitable(Broker.report_warnings)
    brokers = _awaitable(Broker.brokers)
    leader = _awaitable(Broker.leader)
    wait_for_replicas = _awaitable(Broker.wait_for_replicas)
    kill_broker = _awaitable(Broker.kill_broker)
    stop_broker = _awaitable(Broker.stop_broker)
    restart_broker = _awaitable(Broker.restart_broker)
    pause_broker = _awaitable(Broker.pause_broker)
    resume_broker = _awaitable(Broker.resume_broker)
    controllers = _awaitable(Broker.controllers)
    active_controller = _awaitable(Broker.active_controller)
    kill_controller = _awaitable(Broker.kill_controller)
    stop_controller = _awaitable(Broker.stop_controller)
    restart_controller = _awaitable(Broker.restart_controller)
    pause_controller = _awaitable(Broker.pause_controller)
    resume_controller = _awaitable(Broker.resume_controller)
    cut = _awaitable(Broker.cut)
    heal = _awaitable(Broker.heal)


class _Starting:
    def __init__(self, work: Callable[[], Broker]) -> None:
        self._work = work

    def __await__(self) -> Generator[Any, None, AsyncBroker]:
        return self.__aenter__().__await__()

    async def __aenter__(self) -> AsyncBroker:
        self._broker = await _in_thread(lambda: AsyncBroker(self._work()))
        return self._broker

    async def __aexit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        await self._broker.__aexit__(kind, error, trace)


def _starting[**P](function: Callable[P, Broker]) -> Callable[P, _Starting]:
    def start_async(*args: P.args, **kwargs: P.kwargs) -> _Starting:
        """Like `start`, for `async with` or `await`."""
        return _Starting(lambda: function(*args, **kwargs))

    return start_async


start_async = _starting(start)
