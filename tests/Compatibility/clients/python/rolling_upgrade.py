"""Upgrades three nodes from an older release under load, with a rollback, by the steps of docs/operations/upgrade.md.

  rolling_upgrade.py OLD_BINARY NEW_BINARY [static|dynamic]

No client may see an error, every acknowledged record must be there once, and every feature must end at its highest version.
Exits with 1 otherwise, and then keeps the folder with the logs of the nodes.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
import urllib.request

from confluent_kafka.admin import NewTopic

from replace_kafka import NODES, PARTITIONS, PATIENCE, Cluster, compare_records, free_ports, new_id
from replace_load import Load

MANUAL = os.path.join(os.path.dirname(__file__), "../../../../docs/operations/upgrade.md")


class UpgradedCluster(Cluster):
    def __init__(self, old, new):
        super().__init__(None, [old])
        self.old = old
        self.new = new
        self.http = dict(zip(NODES, free_ports(len(NODES))))

    def format_with(self, quorum):
        cluster = new_id()
        addresses = {node: f"127.0.0.1:{port}" for node, port in self.controllers.items()}
        if quorum == "static":
            voters, options = "controller.quorum.voters=" + ",".join(f"{node}@{addresses[node]}" for node in NODES), []
        else:
            voters = "controller.quorum.bootstrap.servers=" + ",".join(addresses.values())
            options = ["--initial-controllers", ",".join(f"{node}@{addresses[node]}:{new_id()}" for node in NODES)]
        for node in NODES:
            with open(self.path(node, "properties"), "w", encoding="utf-8") as file:
                file.write("\n".join([
                    "process.roles=broker,controller", f"node.id={node}", "controller.listener.names=CONTROLLER", voters,
                    f"listeners=PLAINTEXT://127.0.0.1:{self.brokers[node]},CONTROLLER://{addresses[node]}",
                    f"log.dirs={self.path(node, 'a')}", "min.insync.replicas=2",
                    f"platform.http.listener=127.0.0.1:{self.http[node]}", ""]))
            subprocess.run([*self.platform, "storage", "format", "-t", cluster, "-c", self.path(node, "properties"), *options],
                           check=True, capture_output=True)

    def command(self, *arguments):
        done = subprocess.run([self.new, *arguments, "-b", self.servers], capture_output=True, text=True, timeout=120, check=False)
        if done.returncode:
            raise RuntimeError(f"platform {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def wait_ready(self, node):
        deadline = time.time() + PATIENCE
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        while time.time() < deadline:
            try:
                opener.open(f"http://127.0.0.1:{self.http[node]}/health/ready", timeout=5).close()
                return
            except OSError:
                time.sleep(0.2)
        raise RuntimeError(f"node {node} is not ready after {PATIENCE} s")


def replace_binaries(cluster, load, release="new"):
    active = json.loads(cluster.command("quorum", "describe", "--json"))["leaderId"]
    cluster.platform = [cluster.new if release == "new" else cluster.old]
    for node in sorted(NODES, key=lambda node: node == active):
        cluster.stop(node)
        cluster.start(node, release)
        cluster.wait_ready(node)
        cluster.wait_in_sync()
        print(f"node {node} runs the {release} release: {load.report()}")


def raise_features(cluster):
    with open(MANUAL, encoding="utf-8") as manual:
        for line in re.findall(r"^platform (features .*)$", manual.read(), re.M):
            print(f"$ platform {line}\n{cluster.command(*shlex.split(line))}", end="")


def features_left_behind(cluster):
    features = json.loads(cluster.command("features", "describe", "--json"))
    return [f"{feature['name']} is at {feature['finalizedLevel']} of {feature['maxSupported']}"
            for feature in features if feature["finalizedLevel"] != feature["maxSupported"]]


def run(cluster, quorum):
    cluster.format_with(quorum)
    for node in NODES:
        cluster.start(node, "old")
    cluster.wait_in_sync()
    for created in cluster.admin.create_topics([NewTopic(topic, PARTITIONS, 3) for topic in ("plain", "exact")]).values():
        created.result()
    load = Load(cluster.servers)
    load.start()
    try:
        while not (load.committed and load.consumed) and not load.errors:
            time.sleep(0.2)
        replace_binaries(cluster, load)
        replace_binaries(cluster, load, "old")
        replace_binaries(cluster, load)
        raise_features(cluster)
        # The nodes must also start from what the new feature versions wrote.
        replace_binaries(cluster, load)
    finally:
        load.stop()
    print(load.report())
    return load.errors[:10] + compare_records(load, cluster.servers) + features_left_behind(cluster)


def main():
    cluster = UpgradedCluster(sys.argv[1], sys.argv[2])
    try:
        failures = run(cluster, sys.argv[3] if len(sys.argv) > 3 else "static")
    except RuntimeError as error:
        failures = [str(error)]
    finally:
        cluster.end()
    if failures:
        sys.exit("\n".join([*failures, f"the logs of the nodes are in {cluster.folder}"]))
    shutil.rmtree(cluster.folder)
    print("no client saw an error, nothing was lost, and all features are enabled")


main()
