"""The Python half of cross-language.spec.ts: a module of handlers, and a program that runs the workflow."""

import json
import os
from dataclasses import asdict, dataclass

import synod


@dataclass
class Line:
    article: str
    quantity: int


@dataclass
class Order:
    lines: list[Line]


@dataclass
class Invoice:
    text: str
    cents: int


def connect() -> synod.Client:
    return synod.Client(os.environ["COORDINATOR_URL"])


@synod.remote_handler("order")
def order(articles: list[str]) -> Order:
    raise NotImplementedError


@synod.remote_handler("price")
def price(article: str) -> int:
    raise NotImplementedError


@synod.remote_handler("invoice")
def invoice(customer: str) -> Invoice:
    raise NotImplementedError


@synod.handler("subtotal")
def subtotal(_payload: None, context: synod.Context) -> int:
    line = Line(**json.loads(context.item or ""))
    with connect() as client:
        return line.quantity * client.run(price.job(line.article))


@synod.handler("greet")
async def greet(customer: str) -> str:
    return f"Dear {customer}"


if __name__ == "__main__":
    flow = (
        synod.Workflow()
        .step("order", order.job(["tea", "crème"]))
        .step("subtotals", subtotal.job(), for_each="order.lines")
        .step("invoice", invoice.job("Zoë"), needs=["subtotals"])
    )
    with connect() as client:
        print(json.dumps(asdict(client.run(flow)["invoice"])))
