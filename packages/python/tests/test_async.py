import asyncio
import gc
import socket
import threading
from collections.abc import Awaitable, Callable

import pytest

from ottla import AsyncBroker, Broker, ConditionError, OttlaWarning, start_async


def test_the_application_runs_during_a_wait(ottla_async: AsyncBroker) -> None:
    async def application() -> None:
        await asyncio.sleep(0.05)
        ottla_async.sync.produce("orders", "coffee")

    async def scenario() -> None:
        found, _ = await asyncio.gather(ottla_async.wait_for_records("orders", timeout="1 m"), application())
        assert [record.value for record in found] == ["coffee"]
        fault = await ottla_async.add_fault(api="Produce", delay="1 ms")
        with pytest.raises(ottla_async.ConditionError):
            await fault.wait(timeout="1 ms")
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(ottla_async.wait_for_topic("bills", timeout="1 h"), 0.05)

    asyncio.run(scenario())


def test_it_has_everything_of_a_broker(ottla_async: AsyncBroker) -> None:
    assert {name for name in dir(ottla_async.sync) if not name.startswith("_")} <= set(dir(ottla_async))


def test_a_call_without_await_fails() -> None:
    async def scenario() -> None:
        async with start_async() as broker:
            (await broker.fork()).wait_for_records("orders").close()

    with pytest.raises(RuntimeError, match="did not await wait_for_records"):
        asyncio.run(scenario())


def test_a_blocking_wait_names_the_event_loop(ottla: Broker) -> None:
    async def scenario() -> None:
        with pytest.raises(ConditionError, match="blocked the event loop"):
            ottla.wait_for_records("orders", timeout="1 ms")
        with pytest.warns(OttlaWarning, match="blocked the event loop"):
            ottla.wait_for_records("orders", count=0, during="1 ms")

    asyncio.run(scenario())


def test_a_failed_task_without_await_fails() -> None:
    async def scenario() -> None:
        async with start_async() as broker:
            await asyncio.wait([asyncio.create_task(broker.wait_for_topic("orders", timeout="1 ms"))])

    with pytest.raises(RuntimeError, match="did not await wait_for_topic"):
        asyncio.run(scenario())


@pytest.mark.parametrize("combine", [asyncio.gather, asyncio.shield])
@pytest.mark.parametrize("timeout", ["1 ms", "soon"])
@pytest.mark.parametrize("is_kept", [True, False])
def test_a_failure_in_a_gather_or_shield_without_await_fails(
    ottla_async: AsyncBroker, combine: Callable[..., asyncio.Future[object]], timeout: str, is_kept: bool
) -> None:
    async def scenario() -> None:
        futures = [combine(ottla_async.wait_for_topic("orders", timeout=timeout))]
        await asyncio.wait(futures)
        if not is_kept:
            futures.clear()
            gc.collect()
        with pytest.raises(RuntimeError, match="did not await wait_for_topic"):
            ottla_async._check_awaited()

    asyncio.run(scenario())


def test_a_wait_that_begins_after_its_test_fails(ottla_async: AsyncBroker) -> None:
    async def scenario() -> None:
        asyncio.gather(ottla_async.wait_for_topic("orders"))

    asyncio.run(scenario())
    with pytest.raises(RuntimeError, match="did not await wait_for_topic"):
        ottla_async._check_awaited()


def test_a_helper_task_can_begin_a_wait_for_its_test(ottla_async: AsyncBroker) -> None:
    async def begin() -> asyncio.Future[object]:
        return asyncio.ensure_future(ottla_async.wait_for_topic("orders"))

    async def scenario() -> None:
        await asyncio.create_task(begin())
        await ottla_async.create_topics("bills")

    asyncio.run(scenario())
    with pytest.warns(OttlaWarning, match="ended before wait_for_topic had a result"):
        ottla_async._check_awaited()


def test_a_wait_that_the_test_leaves_running_gets_a_warning(ottla_async: AsyncBroker) -> None:
    async def scenario() -> None:
        waits = [ottla_async.wait_for_topic("orders"), ottla_async.wait_for_group("kitchen")]
        _, cancelled = map(asyncio.ensure_future, waits)
        await asyncio.sleep(0)
        cancelled.cancel()

    asyncio.run(scenario())
    with pytest.warns(OttlaWarning, match="ended before wait_for_topic had a result"):
        ottla_async._check_awaited()


def test_a_wait_can_be_awaited_after_the_end_of_its_broker() -> None:
    async def scenario() -> None:
        async with start_async() as broker:
            wait = asyncio.gather(broker.wait_for_topic("orders"))
        with pytest.raises(broker.OttlaError):
            await wait
        broker._check_awaited()

    asyncio.run(scenario())


def test_stop_fails_only_for_the_calls_without_await() -> None:
    async def scenario() -> None:
        broker = await start_async()
        await asyncio.gather(broker.wait_for_topic("orders", timeout="1 ms"), return_exceptions=True)
        broker.wait_for_records("orders").close()
        with pytest.raises(RuntimeError, match=r"did not await wait_for_records$"):
            await broker.stop()
        assert not broker.is_running

    asyncio.run(scenario())


def test_a_wrapped_broker_is_checked_at_the_end_of_the_run(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        from ottla import AsyncBroker

        def test_it(ottla_session):
            AsyncBroker(ottla_session).wait_for_records("orders").close()
    """)
    pytester.runpytest_subprocess().stdout.fnmatch_lines(["*did not await wait_for_records*", "*1 error*"])


def cancel(call: Awaitable[object]) -> set[threading.Thread]:
    """Returns the thread of the call."""

    async def scenario() -> None:
        task = asyncio.ensure_future(call)
        await asyncio.sleep(0)
        task.cancel()

    before = set(threading.enumerate())
    asyncio.run(scenario())
    return {thread for thread in threading.enumerate() if thread.name == "ottla call"} - before


def test_a_cancelled_start_frees_its_port() -> None:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = probe.getsockname()
    for thread in cancel(start_async(port=address[1])):
        thread.join()
    with pytest.raises(ConnectionError):
        socket.create_connection(address)


def test_a_cancelled_wait_gets_no_later_record(ottla_async: AsyncBroker) -> None:
    seen: list[object] = []

    def note(record: object) -> bool:
        seen.append(record)
        return True

    [thread] = cancel(ottla_async.wait_for_records("orders", note, timeout="1 m"))
    ottla_async.sync.produce("orders", "tea")
    thread.join()
    assert seen == []
