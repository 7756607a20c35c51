# start.sh FOLDER INDEX: starts a server in the same steps as MariaDB's systemd service.
set -e
config="--defaults-file=$1/my.cnf"
option=
if [ -e "$1/db/grastate.dat" ]; then
  # A server that knows its position needs only the transactions that it has missed, and keeps its files.
  if ! log=$(/usr/sbin/mariadbd "$config" --wsrep-recover 2>&1); then
    echo "$log" >&2
    exit 1
  fi
  option=$(echo "$log" | sed -n 's/.*WSREP: Recovered position: /--wsrep-start-position=/p')
elif [ "$2" = 0 ]; then
  option=--wsrep-new-cluster
fi
exec /usr/sbin/mariadbd "$config" $option
