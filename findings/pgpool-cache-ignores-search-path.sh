#!/usr/bin/env bash
# Pgpool-II 4.3.5 with its query cache, on Postgres 15. Two schemas each have a table t, and one user
# reads both, each by its search path. Expected: each table's own row. Seen: the first one's, twice.
# Needs pgpool, psql and pg_config, and the ports PORT and PORT + 1.
set -euo pipefail
port=${PORT:-19732}
folder=$(mktemp -d)
chmod 1777 "$folder"
cd "$folder"
server() {
  local program=("$(pg_config --bindir)/$1" "${@:2}")
  if [ "$(id -u)" = 0 ]; then runuser -u nobody -- "${program[@]}"; else "${program[@]}"; fi > /dev/null
}
trap 'jobs -p | xargs -r kill; wait; server pg_ctl -D data stop; rm -rf "$folder"' EXIT
server initdb -D data -U postgres -A trust --no-sync
server pg_ctl -D data -l postgres.log -o "-p $((port + 1)) -k $folder" start
cat > pgpool.conf <<CONF
backend_clustering_mode = 'streaming_replication'
backend_hostname0 = '127.0.0.1'
backend_port0 = $((port + 1))
backend_weight0 = 1
port = $port
pcp_listen_addresses = ''
sr_check_user = 'postgres'
socket_dir = '$folder'
pcp_socket_dir = '$folder'
logdir = '$folder'
pid_file_name = '$folder/pid'
memqcache_oiddir = '$folder/tables'
memory_cache_enabled = on
CONF
pgpool -n -f "$folder/pgpool.conf" 2> pgpool.log &
for _ in $(seq 100); do grep -qs 'successfully started' pgpool.log && break; sleep 0.2; done
sql() { psql -qAt -h 127.0.0.1 -p "$port" -U postgres "$@"; }
for name in one two; do sql -c "CREATE SCHEMA $name" -c "CREATE TABLE $name.t AS SELECT '$name' AS name"; done
seen=$(for name in one two; do sql -c "SET search_path = $name" -c 'SELECT name FROM t'; done | xargs)
echo "Pgpool-II returns: $seen"
[ "$seen" = 'one one' ] || { echo 'This has changed.'; exit 1; }
