from synod.client._decode import decode
from synod.client._sse import EventParser, ServerEvent
from synod.models import Job


def test_events_are_parsed_wherever_their_bytes_are_split() -> None:
    stream = 'retry: 1000\n\nid: 7\nevent: note\ndata: "a\u2028b: c"\n\n: keep-alive\n\nid: 8\ndata: "cut'.encode()
    for position in range(len(stream)):
        parser = EventParser()
        events = parser.feed(stream[:position]) + parser.feed(stream[position:])
        assert events == [ServerEvent("7", "note", "a\u2028b: c"), ServerEvent(None, "", None)]


def test_records_of_older_and_newer_clusters_are_readable() -> None:
    job = decode(Job, {"jobId": "j1", "revision": str(2**63), "addedLater": 1, "spec": {"addedLater": 1}})
    assert job == Job(job_id="j1", revision=2**63, state="unknown")
