"""Prepares a site for the applications by what the product reports, and checks that the reports are complete."""

import json
import time

import manual
from checks import connector_state, queries
from deployment import CONNECTORS, MIRRORED, Deployment
from harness.process import BenchmarkError
from hosts import wait_for
from manual import LINK_GUIDE, MOVE_IN
from sites import CONNECT, Site
from verdict import Verdict, listed


class Standby:
    def __init__(self, site: Site, deployment: Deployment, verdict: Verdict) -> None:
        self._site = site
        self._deployment = deployment
        self._verdict = verdict

    def prepare(self, link: str, dry_run: str = "") -> None:
        """Does what the link's findings ask for, until it has none."""
        target = self._site
        self._wait_until_active(link)
        describe = LINK_GUIDE.block(MOVE_IN, 3).replace("move", link)
        missing = [user for user, client in self._deployment.logins(target).items() if not client.can_authenticate()]

        def unreported_users() -> str | None:
            problems = " ".join(manual.describe_link(target, link)["problems"])
            return listed("Unreported missing credentials", [one for one in missing if not manual.names(problems, one)])

        self._verdict.eventually(unreported_users)
        report = dry_run + manual.run(target, describe, may_fail=True)
        self.create_credentials(report)
        self._create_acls(report)
        self._deployment.release()
        self._verdict.eventually(lambda: listed("The link has findings", manual.link_findings(target, link)))
        self._check_nothing_runs()

    def _wait_until_active(self, link: str) -> None:
        mirrors: list[dict[str, object]] = []

        def is_active() -> bool:
            # Each attempt starts a process, which competes with the sites for CPU time.
            time.sleep(2)
            try:
                mirrors[:] = manual.describe_link(self._site, link)["mirrors"]
            except BenchmarkError:
                # The command fails until the link has created its first topic.
                return False
            active = {one["topic"] for one in mirrors if one["state"] == "ACTIVE" and one["lagSeconds"] is not None}
            return len(active) == len(mirrors) and active >= set(MIRRORED)

        try:
            wait_for(f"the topics of the link {link} to be ACTIVE", is_active)
        except BenchmarkError as error:
            output = manual.run(self._site, f"platform links describe {link}", may_fail=True)
            raise BenchmarkError(f"{error}\n{output}") from error

    def create_credentials(self, report: str) -> None:
        for user, client in self._deployment.logins(self._site).items():
            if not client.can_authenticate():
                self._verdict.require(manual.names(report, user), f"The missing credential of {user} is not reported.")
                self._deployment.create_credential(self._site, user)

    def _create_acls(self, report: str) -> None:
        """An application that lacks an ACL in the standby fails after the switch, as without a credential."""

        def acls(site: Site) -> set[tuple[str, ...]]:
            fields = ["principal", "resourceType", "resourceName", "operation"]
            listing = json.loads(site.cli("acls", "list", "--json"))
            return {tuple(acl[name] for name in fields) for acl in listing if acl["principal"] in principals}

        principals = [f"User:{user}" for user in self._deployment.logins(self._site)]
        for principal, kind, name, operation in acls(self._deployment.site) - acls(self._site):
            is_reported = any(principal in line and operation in line for line in report.splitlines())
            self._verdict.require(is_reported, f"The missing ACL {principal} {operation} {kind} is not reported.")
            resource = "--cluster" if kind == "Cluster" else f"--{kind.lower()}={name}"
            self._site.cli("acls", "create", f"--allow-principal={principal}", resource, f"--operation={operation}")

    def _check_nothing_runs(self) -> None:
        """The endpoint detects a webhook or a sink. Change capture and queries would not call it."""
        existing = set(self._site.admin.call("GET", CONNECT, "/connectors")) & set(CONNECTORS)
        running = [name for name in existing if connector_state(self._site, name)[0] == "RUNNING"]
        running += [query["id"] for query in queries(self._site).values() if query["state"] == "RUNNING"]
        self._verdict.require_none("These run in the standby", running)
