"""The operator's side: the commands of the manual, and the preparations that it describes in prose."""

import json
import re
import time
from pathlib import Path

from deployment import PASSWORD
from guide import Guide, start_script
from harness.process import BenchmarkError, execute, properties_file
from sites import REGISTRY, Site

LINK_GUIDE, RUNBOOK, BACKUP_GUIDE = Guide("cluster-link.md"), Guide("runbook.md"), Guide("backup.md")
MOVE_IN, GO_BACK = "Move in", "Fail over and go back"
FAILOVER, LOST_CLUSTER = "Failover to a second site", "Lost cluster or lost records"
# The table in the section "Security" of cluster-link.md.
SOURCE_ACLS = [
    "--topic=orders --topic=jobs --topic=events --topic=totals --topic=large --topic=shop.public.payments"
    " --topic=dlq.work --topic=dlq.notify --operation=Read --operation=DescribeConfigs",
    "--group=* --operation=Describe",
    "--group=work --group=notify --operation=DescribeConfigs",
    "--topic=__consumer_offsets --operation=Describe",
    "--cluster --operation=Describe --operation=DescribeConfigs",
    "--topic=_dek_registry_keys --topic=_rest_queues --topic=_confluent-ksql-default__platform_commands"
    " --topic=_connect-configs --topic=_connect-offsets --topic=_connect-status"
    " --topic=_dashboard --topic=_schemas --operation=Read",
    "--topic=_confluent-ksql-default_query_ --resource-pattern-type=prefixed"
    " --operation=Read --operation=DescribeConfigs",
]


def run(site: Site, script: str, may_fail: bool = False, **variables: object) -> str:
    """Runs a script with the site's profile. Returns both outputs, and appends them to the transcript."""
    execute("platform", "profiles", "use", site.name)
    started = time.monotonic()
    with start_script(script, **variables) as process:
        output = process.child.communicate()[0] + process.log.read_text()
    code = process.child.returncode
    with Path("transcript.txt").open("a") as transcript:
        outcome = f"exit code {code} after {time.monotonic() - started:.0f} s"
        print(f"{time.strftime('%H:%M:%S')} {site.name}$ {script.strip()}\n{output}[{outcome}]\n", file=transcript)
    if code != 0 and not may_fail:
        raise BenchmarkError(f"{script.strip()} exited with {code}:\n{output}")
    return output


def create_link(source: Site, target: Site, script: str) -> str:
    """Runs a `links create` command of the manual, with the option that a secured source needs."""
    registry = source.url(REGISTRY)
    addresses = {"SOURCE": source.servers, "SECOND": source.servers, "PRIMARY": source.servers}
    variables = {"SOURCE_REGISTRY": registry, "SECOND_REGISTRY": registry, "SOURCE_CONFIG": _source_config(source)}
    return run(target, f'{script.strip()} --source-config "$SOURCE_CONFIG"', **addresses, **variables)


def create_link_user(source: Site) -> None:
    source.cli("users", "set", _link_user(source), stdin=PASSWORD)
    for acl in SOURCE_ACLS:
        source.cli("acls", "create", f"--allow-principal=User:{_link_user(source)}", *acl.split())


def describe_link(site: Site, link: str) -> dict[str, list]:
    return json.loads(site.cli("links", "describe", link, "--json"))


def link_findings(site: Site, link: str) -> list[str]:
    description = describe_link(site, link)
    return description["problems"] + [warning for mirror in description["mirrors"] for warning in mirror["warnings"]]


def names(report: str, word: str) -> bool:
    return bool(re.search(rf"(?<![\w./-]){re.escape(word)}(?![\w/-]|\.\w)", report))


def _link_user(source: Site) -> str:
    return f"link-from-{source.name}"


def _source_config(source: Site) -> Path:
    lines = (source.directory / "admin.properties").read_text().splitlines()
    module = "org.apache.kafka.common.security.scram.ScramLoginModule"
    return properties_file(
        *(line for line in lines if line.startswith(("security.", "ssl.", "sasl.mechanism"))),
        f'sasl.jaas.config={module} required username="{_link_user(source)}" password="{PASSWORD}";',
    )
