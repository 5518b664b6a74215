"""Talks to Celery's workers on Redis. The application's own `control` would reach Synod instead."""

from typing import Any

from kombu.pidbox import Mailbox

from synod.celery._move.errors import MoveError
from synod.celery._move.redis_broker import RedisBroker

_REPLY_SECONDS = 10


class RedisWorkers:
    def __init__(self, broker: RedisBroker, app: Any) -> None:
        self._broker = broker
        self._mailbox = Mailbox(
            app.conf.control_exchange,
            type="fanout",
            connection=broker.connection,
            accept=app.conf.accept_content,
            serializer=app.conf.task_serializer,
        )

    def refuse_if_active(self, queues: list[str], *, ignore_silent: bool) -> None:
        """Raises MoveError if a worker consumes one of the queues, or has taken tasks that are still to be run."""
        replies, silent = self._ask("active_queues", {})
        active = sorted(node for node, consumed in replies.items() if any(it["name"] in queues for it in consumed))
        if active:
            raise MoveError(
                f"These workers consume the queues on Redis: {', '.join(active)}. Save the output of "
                "`celery inspect revoked`, stop them with SIGTERM, and run the command again."
            )
        if silent and not ignore_silent:
            raise MoveError(
                f"Workers listen on Redis, but {silent} of them didn't say which queues they consume. They may be "
                "busy or stuck. Stop them, or give --ignore-silent-workers if they belong to another application."
            )
        if counts := self._broker.count_unacknowledged(queues):
            listed = ", ".join(f"{count:,} of {queue}" for queue, count in sorted(counts.items()))
            raise MoveError(
                f"Redis holds unacknowledged tasks: {listed}. If a worker is still stopping, wait for it. If one was "
                "killed, start a worker on Redis, and let it run until the visibility_timeout (an hour by default) "
                "has passed since the kill. Then stop it with SIGTERM, which puts its tasks back into their queues."
            )

    def consumed_queues(self) -> set[str]:
        replies, _silent = self._ask("active_queues", {})
        return {queue["name"] for consumed in replies.values() for queue in consumed}

    def revoke(self, task_ids: list[str]) -> bool:
        """Returns whether all workers have confirmed it."""
        replies, silent = self._ask("revoke", {"task_id": task_ids})
        return bool(replies) and not silent and all("ok" in reply for reply in replies.values())

    def _ask(self, command: str, arguments: dict[str, object]) -> tuple[dict[str, Any], int]:
        """Returns the replies by node name, and the number of workers that haven't replied."""
        if not (listeners := self._count_listeners()):
            return {}, 0
        replies = self._mailbox.multi_call(command, arguments, timeout=_REPLY_SECONDS, limit=listeners)
        by_node = {node: answer for reply in replies for node, answer in reply.items()}
        # A worker may have stopped meanwhile.
        return by_node, max(min(listeners, self._count_listeners()) - len(replies), 0)

    def _count_listeners(self) -> int:
        """Redis says how many subscribers a message has reached, and kombu's workers ignore an empty message."""
        topic = f"{self._broker.channel.keyprefix_fanout}{self._mailbox.exchange.name}"
        return int(self._broker.client.publish(self._broker.key(topic), ""))
