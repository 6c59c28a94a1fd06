# Sourced by the scripts of bench: reads their options, publishes the broker as it is shipped, and starts fresh ones in a
# temporary folder that is removed at the end.   source bench/shared/broker.sh [OPTION=DEFAULT | SWITCH]... -- "$@"

# read_options [OPTION=DEFAULT | SWITCH]... -- ARGUMENT...: sets a variable for each, that of --segment-mb is segment_mb; a switch is 1 or empty.
read_options() {
    local known="" switches="" name
    while [ "$1" != -- ]; do
        name=${1%%=*} known+=" --${1%%=*}"
        if [ "$1" = "$name" ]; then switches+=" --$name "; set -- "$name=" "${@:2}"; fi
        printf -v "${name//-/_}" %s "${1#*=}"
        shift
    done
    shift
    while [ $# -gt 0 ]; do
        [[ "$known " == *" $1 "* ]] || { echo "unknown option $1; there are$known" >&2; exit 2; }
        name=${1#--} name=${name//-/_}
        if [[ $switches == *" $1 "* ]]; then printf -v "$name" 1; else printf -v "$name" %s "$2"; shift; fi
        shift
    done
}
read_options "$@"

work=$(mktemp -d -p "${data_dir:-${TMPDIR:-/tmp}}" bench.XXXXXX)
published=artifacts/bench/platform
started=()
cleanup() {
    for pid in "${started[@]}"; do kill "$pid" 2>/dev/null || true; done
    for pid in "${started[@]}"; do wait "$pid" 2>/dev/null || true; done
    rm -rf "$work"
}
trap cleanup EXIT

# Compiled ahead of time, as releases are.
publish_broker() {
    dotnet publish src/Platform -c Release -r linux-x64 -o "$published" -v q --nologo
}

# Hundredths of a second that processes have had of the processors.
used() { local pid sum=0; for pid in "$@"; do sum=$((sum + $(awk '{ print $14 + $15 }' "/proc/$pid/stat"))); done; echo $sum; }

free_port() {
    python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}

# Waits until a line of the file matches, and prints what the pattern keeps.
await() {
    for _ in $(seq 300); do
        found=$(grep -oPm1 "$2" "$1" 2>/dev/null || true)
        if [ -n "$found" ]; then echo "$found"; return; fi
        sleep 0.1
    done
    echo "nothing in $1 matches $2:" >&2
    cat "$1" >&2
    exit 1
}

# format_broker NAME [PROPERTY...]: an empty data directory (listeners in $more_listeners begin with a comma) and $work/NAME.properties; sets broker=HOST:PORT.
format_broker() {
    local name=$1 controller; shift
    controller=127.0.0.1:$(free_port)
    broker=127.0.0.1:$(free_port)
    cat >"$work/$name.properties" <<PROPERTIES
node.id=1
process.roles=broker,controller
controller.quorum.voters=1@$controller
listeners=PLAINTEXT://$broker,CONTROLLER://$controller${more_listeners:-}
advertised.listeners=PLAINTEXT://$broker
controller.listener.names=CONTROLLER
inter.broker.listener.name=PLAINTEXT
log.dirs=$work/$name
offsets.topic.replication.factor=1
PROPERTIES
    printf '%s\n' "$@" >>"$work/$name.properties"
    mkdir "$work/$name"
    "$published/platform" storage format --config "$work/$name.properties" \
        --cluster-id "$("$published/platform" storage random-uuid)" >"$work/format.out"
}

# start_broker NAME [PROPERTY...]: sets broker=HOST:PORT and broker_pid, and waits until it accepts connections.
start_broker() {
    format_broker "$@"
    run_broker "$1"
}

# restart_broker NAME: kills the broker that was started last, and starts it again with its data.
restart_broker() {
    kill -9 "$broker_pid"
    wait "$broker_pid" 2>/dev/null || true
    run_broker "$1"
}

run_broker() {
    "$published/platform" broker "$work/$1.properties" >"$work/$1.out" 2>&1 &
    broker_pid=$!; started+=("$broker_pid")
    await_broker "$1"
}

await_broker() {
    for _ in $(seq 300); do
        if (exec 3<>"/dev/tcp/${broker%:*}/${broker#*:}") 2>/dev/null; then return; fi
        sleep 0.1
    done
    cat "$work/$1.out" >&2
    exit 1
}
