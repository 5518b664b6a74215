"""The Python handler of the soak benchmark."""

import synod


@synod.handler("python-echo")
def echo(payload: str) -> str:
    print(payload)
    return payload
