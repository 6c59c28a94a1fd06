"""The repairs of the section "Change capture" in backup.md."""

import manual
from checks import Checks, connector_state
from deployment import CAPTURE
from hosts import wait_for


def repair_without_slot(checks: Checks) -> None:
    """Reads the missing rows again, if the slot has passed the last offset that the link copied."""
    site, postgres = checks.deployment.site, checks.deployment.postgres
    if not _is_slot_ahead(checks):
        return
    checks.deployment.stop_payments()
    manual.run(site, f"platform connectors stop {CAPTURE}")
    postgres.sql("SELECT pg_drop_replication_slot('shop')")
    manual.run(site, f"platform connectors reset-offsets {CAPTURE}")
    manual.run(site, f"platform connectors alter {CAPTURE} --set snapshot.mode=no_data")
    manual.run(site, f"platform connectors resume {CAPTURE}")
    wait_for("change capture to run", lambda: connector_state(site, CAPTURE)[0] == "RUNNING")
    condition = f"id > {max(checks.changes())}"
    manual.run(site, f"platform connectors snapshot {CAPTURE} --table public.payments --where '{condition}'")


def repair_with_slot(checks: Checks) -> None:
    if _is_slot_ahead(checks):
        checks.deployment.postgres.sql(
            "SELECT pg_drop_replication_slot('shop')",
            "SELECT pg_copy_logical_replication_slot('shop_backup', 'shop')",
        )
        manual.run(checks.deployment.site, f"platform connectors restart {CAPTURE}")


def _is_slot_ahead(checks: Checks) -> bool:
    """Waits until change capture either delivers a new row or fails."""
    site = checks.deployment.site
    row = int(checks.deployment.postgres.sql("INSERT INTO payments (amount) VALUES (3) RETURNING id"))

    def has_outcome() -> bool:
        return connector_state(site, CAPTURE)[0] == "FAILED" or row in checks.changes()

    wait_for("change capture to continue or fail", has_outcome)
    state, error = connector_state(site, CAPTURE)
    if state == "FAILED":
        checks.verdict.require("is already at" in error, f"Change capture failed for another cause: {error}")
        print(f"  Change capture reports: {error.splitlines()[0]}")
    return state == "FAILED"
