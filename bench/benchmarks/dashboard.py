"""The workload of load/Dashboard."""

import time

from harness.cluster import Side
from harness.process import Process, flags, is_serving
from harness.programs import built, load
from harness.run import Run


def measure(run: Run) -> None:
    for side in run.turns(run.builds):
        with Process(built("Load"), "cluster", *flags(topics=run.size.topics, groups=run.size.topics // 2)) as cluster:
            measure_dashboard(run, side, cluster.wait_for(r"^kafka (\S+)")[1])


def measure_dashboard(run: Run, side: Side, servers: str) -> None:
    with Process(side.binary, "dashboard", *flags(bootstrap_server=servers, dashboard_port=0)) as dashboard:
        url = dashboard.wait_for(r"^ready: dashboard (http://[\d.:]+)")[1]
        dashboard.wait_until(lambda: is_serving(f"{url}/health/ready"))
        # JIT compilation and the first full read of the cluster are not recurring costs.
        time.sleep(2 * run.size.seconds)
        sizes = {"viewers": run.size.viewers, "seconds": run.size.seconds, "page_loads": run.size.page_loads}
        run.record_all(side, load("dashboard", url=url, pid=dashboard.pid, **sizes))
