"""The workload of load/Dashboard."""

import time

from harness.cluster import Cluster, Side
from harness.process import Process, flags, is_serving
from harness.programs import built, load
from harness.run import Run


def measure(run: Run) -> None:
    size = {"topics": run.size.topics, "groups": run.size.topics // 2}
    # The simulated cluster holds no records, so a real broker stores the history.
    with Cluster(run.platform) as storage:
        load("history-seed", servers=storage.servers, **size)
        for side in run.turns(run.builds):
            with Process(built("Load"), "cluster", *flags(storage=storage.servers, **size)) as cluster:
                servers = cluster.wait_for(r"^kafka (\S+)")[1]
                measure_dashboard(run, side, servers)
                # An earlier release has no charts of seven days.
                if side == run.platform:
                    figures = load("history", binary=side.binary, servers=servers, page_loads=run.size.page_loads)
                    run.record_all(side, figures)


def measure_dashboard(run: Run, side: Side, servers: str) -> None:
    options = flags(bootstrap_server=servers, dashboard_port=0, console_topic="_full")
    with Process(side.binary, "dashboard", *options) as dashboard:
        url = dashboard.wait_for(r"^ready: dashboard (http://[\d.:]+)")[1]
        dashboard.wait_until(lambda: is_serving(f"{url}/health/ready"))
        # JIT compilation and the first full read of the cluster are not recurring costs.
        time.sleep(2 * run.size.seconds)
        sizes = {"viewers": run.size.viewers, "seconds": run.size.seconds, "page_loads": run.size.page_loads}
        run.record_all(side, load("dashboard", url=url, pid=dashboard.pid, **sizes))
