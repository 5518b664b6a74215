"""Converts a call to the cluster's message, and decides which of its payloads go to the value store."""

from collections.abc import Mapping

from synod._journal.entries import Answer, CallWrite
from synod._value_limits import payload_size_problem
from synod.client._encode import encode_job
from synod.client._large_payloads import PayloadRefs
from synod.client._surplus_payloads import detach_surplus
from synod.worker.core.child.spec import encode_spec
from synod.worker.generated import wire

# The cluster's limit. It is checked here, because a much larger message would end the worker's session.
_MAX_CALL_BYTES = 4 * 1024 * 1024


class OutgoingCall:
    def __init__(self, write: CallWrite, *, has_store: bool) -> None:
        """Raises ValueError for an invalid job."""
        self.name = str.__str__(write.name)
        self._write = write
        self._has_store = has_store
        self._specs = [encode_job(job, write.default_limit_key) for job in write.jobs]
        self._refs = PayloadRefs()

    def encode(self) -> tuple[bytes, Mapping[bytes, str]]:
        """Returns the message, and the payloads that it is the first to name, with their hashes.

        Raises ValueError for a call that can't be sent.
        """
        named = len(self._refs.hashes)
        call = self._fitting_call()
        call.MergeFrom(wire.Call(fingerprints=self._write.fingerprints))
        payloads = dict(list(self._refs.hashes.items())[named:])
        if payloads and not self._has_store:
            problem = payload_size_problem(max(map(len, payloads)), is_secret=False, has_store=False)
            raise ValueError(f"a payload {problem}")
        message = wire.JournalWrite(name=self.name, open_wait=self._write.open_wait)
        (message.start if self._write.is_start else message.call).CopyFrom(call)
        return message.SerializeToString(), payloads

    def shrink_after(self, answer: Answer) -> bool:
        """Makes the call smaller if the cluster has refused it for its size. Returns whether to send it again."""
        is_too_large = answer.outcome == "refused" and answer.reason == "JOBS_TOO_LARGE"
        return is_too_large and self._has_store and detach_surplus(self._specs)

    def _fitting_call(self) -> wire.Call:
        while True:
            call = wire.Call(specs=[encode_spec(spec, self._refs) for spec in self._specs], is_list=self._write.is_list)
            if call.ByteSize() <= _MAX_CALL_BYTES:
                return call
            problem = f"its jobs take {call.ByteSize()} bytes, more than {_MAX_CALL_BYTES}: make several calls"
            if not self._has_store:
                raise ValueError(f"{problem}, or start the coordinators with --value-store")
            if not detach_surplus(self._specs):
                raise ValueError(problem)
