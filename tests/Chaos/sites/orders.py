"""The Avro records of the topic `orders`, with a field that the application encrypts with a key of the registry."""

import base64
import hashlib
import io
import json
from typing import Any

import avro.io
import avro.schema
from sites import REGISTRY, Client

SUBJECT = "orders-value"
KEKS = "/dek-registry/v1/keks"
CUSTOMERS = 10


def create_key_encryption_key(admin: Client) -> None:
    key = {"name": "pii", "kmsType": "local-kms", "kmsKeyId": "pii", "kmsProps": {"secret": "s3cret"}, "shared": True}
    admin.call("POST", REGISTRY, KEKS, key)


def release(admin: Client, version: int) -> None:
    """Adds a schema version and a data encryption key. Each site thereby has some that the other one must copy."""
    types = {"number": "int", "customer": "string", "amount": "int", "card": "string"}
    fields: list[dict[str, object]] = [{"name": name, "type": kind} for name, kind in types.items()]
    fields += [{"name": f"added{number}", "type": "int", "default": 0} for number in range(1, version)]
    schema = {"type": "record", "name": "Order", "fields": fields}
    admin.call("POST", REGISTRY, f"/subjects/{SUBJECT}/versions", {"schema": json.dumps(schema)})
    admin.call("POST", REGISTRY, f"{KEKS}/pii/deks", {"subject": SUBJECT, "version": version})


def plain_order(number: int) -> dict[str, Any]:
    return {"number": number, "customer": f"c{number % CUSTOMERS}", "amount": number % 97, "card": f"4000-{number:08}"}


class OrderCodec:
    """Caches the schemas and keys of one site, so a new instance proves that a site has them."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._keys: dict[int, bytes] = {}
        self._readers: dict[int, avro.io.DatumReader] = {}

    def encrypted(self, number: int, version: int) -> dict[str, Any]:
        order = plain_order(number)
        return {**order, "card": f"{version}:{self._cipher(order['card'].encode(), number, version).hex()}"}

    def decode(self, value: bytes) -> dict[str, Any]:
        schema_id = int.from_bytes(value[1:5])
        if schema_id not in self._readers:
            schema = self._client.call("GET", REGISTRY, f"/schemas/ids/{schema_id}")["schema"]
            self._readers[schema_id] = avro.io.DatumReader(avro.schema.parse(schema))
        order = self._readers[schema_id].read(avro.io.BinaryDecoder(io.BytesIO(value[5:])))
        version, card = order["card"].split(":")
        order["card"] = self._cipher(bytes.fromhex(card), order["number"], int(version)).decode(errors="replace")
        return {name: order[name] for name in plain_order(0)}

    def _cipher(self, data: bytes, number: int, version: int) -> bytes:
        """The registry only stores keys, so any cipher that depends on the key material tests it."""
        if version not in self._keys:
            key = self._client.call("GET", REGISTRY, f"{KEKS}/pii/deks/{SUBJECT}/versions/{version}")
            self._keys[version] = base64.b64decode(key["keyMaterial"])
        stream = hashlib.shake_256(self._keys[version] + number.to_bytes(8)).digest(len(data))
        return bytes(left ^ right for left, right in zip(data, stream, strict=True))
