from django.test import TestCase, override_settings

from shop.models import Order


@override_settings(SYNOD={"EAGER": True})
class OrderTests(TestCase):
    def order(self, quantity=2, currency="EUR"):
        # TestCase never commits, so this block runs what waits for the commit.
        with self.captureOnCommitCallbacks(execute=True) as self.callbacks:
            return self.client.post("/orders", {"product": "tea", "quantity": quantity, "currency": currency})

    def test_an_order_gets_a_receipt(self):
        self.order()
        self.assertEqual(Order.objects.get().receipt, "2 x tea: 8 EUR")

    def test_a_refused_order_submits_nothing(self):
        self.assertEqual(self.order(quantity=11).status_code, 409)
        self.assertEqual(self.callbacks, [])

    def test_an_unknown_currency_fails_the_task(self):
        with self.assertRaises(KeyError):
            self.order(currency="XXX")
