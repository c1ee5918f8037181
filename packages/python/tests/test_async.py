import asyncio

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
