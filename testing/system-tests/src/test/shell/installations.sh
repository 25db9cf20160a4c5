#!/bin/bash
# installations.sh SCENE CHECKOUT OLD NEW: runs the manual's commands for installation, upgrade and backup on machines of
# its own, with the packages in the directories OLD and NEW, while a client produces. Exits with 0 if every acknowledged
# record can be read afterwards. Needs the namespaces that machines.sh names.
set -euo pipefail
scene=$1 checkout=$2 old=$3 new=$4
install=$checkout/docs/getting-started/install.md
containers=$checkout/docs/operations/containers.md
setup=$checkout/docs/operations/cluster.md
growing=$checkout/docs/operations/growing-a-cluster.md
upgrade=$checkout/docs/operations/upgrade.md
backup=$checkout/docs/operations/backup.md
as_admin=MLOG_CLIENT_CONFIG=/root/mlog-secure/clients/admin/client.conf # as the page exports it
. "$(dirname -- "$0")/machines.sh"
. "$tests/docker.sh"

client() { on client env MLOG_CLIENT_CONFIG="${client_file:-}" /root/downloads/mlog/bin/mlog "$@"; }

carry() { cp -r "$layers/$1/root$2" "$layers/$3/root/root/downloads/"; } # FROM FOLDER TO

admit_client() { # NAME FOLDER: gives the client the files of the first user, without which it is refused
  on client /root/downloads/mlog/bin/await-ready 60 log1:9094
  if client topic list --addrs log1:9094 --timeout 5; then exit 1; fi
  carry "$1" "$2/clients/admin" client
  client_file=admin/client.conf
}

client_machine() {
  machine client 9
  download client "$old"/mlog-[0-9]*.tar.gz
  on client sh -c 'mkdir mlog && tar xzf mlog-*.tar.gz --strip-components=1 -C mlog'
}

write() { # ADDRS REPLICAS: numbers to the topic "load" from now on, each acknowledged by all replicas
  client topic create --addrs "$1" --topic load --replicas "$2"
  on client sh -c 'n=0; until [ -e /tmp/enough ]; do seq $((n + 1)) $((n += 20)); sleep 0.05; done' |
    tee "$layers/sent" | client producer connect --addrs "$1" --timeout 300 --topic load --acks all &
  writer=$!
  client consumer connect --addrs "$1" --topic load --from-beginning --max 100 >"$layers/read"
}

stop_writing() {
  touch "$layers/client/root/tmp/enough"
  wait $writer
  rm "$layers/client/root/tmp/enough"
}

all_there() { # ADDRS
  client consumer connect --addrs "$1" --topic load --from-beginning --until-end >"$layers/read"
  cmp "$layers/sent" "$layers/read"
  echo "all $(wc -l <"$layers/read") records are there"
}

serves() { on "$1" /usr/lib/mlog/bin/await-ready 60 "$2"; }

own_java() { # the service runs as the unit's user, with the package's Java
  on log1 sh -c 'pid=$(cat /run/mlog.pid) && readlink /proc/$pid/exe && stat -c %U /proc/$pid' >"$layers/process"
  grep -q '/usr/lib/mlog/runtime/bin/java$' "$layers/process"
  grep -qx mlog "$layers/process"
}

server() { # install, let others in, upgrade under load, back up, lose everything, restore, uninstall, come back
  client_machine
  machine log1 1
  download log1 "$old"/*.deb
  follow log1 "$install" "Install on Debian or Ubuntu"
  own_java
  follow log1 "$install" "With TLS and authentication"
  admit_client log1 /root/mlog-secure
  on log1 cp /etc/mlog/mlog.conf /tmp/configuration

  write log1:9094 1
  download log1 "$new"/*.deb
  follow log1 "$upgrade" "Upgrade the Debian package"
  stop_writing
  all_there log1:9094
  on log1 sh -c 'cmp /etc/mlog/mlog.conf /tmp/configuration && dpkg -s mlog' | grep -Fx "Version: $(dpkg-deb -f "$new"/*.deb Version)"

  follow log1 "$backup" "Back up a broker"
  serves log1 10.94.0.1:9094
  echo later | client producer connect --addrs log1:9094 --topic later
  follow log1 "$backup" "Restore a broker"
  serves log1 10.94.0.1:9094
  all_there log1:9094

  [ -z "$(on log1 find /etc/mlog/ /var/lib/mlog/raft mlog-backup.tar.gz -type f -perm /077 -not -name 'log_inprogress*' -not -name 'raft-meta*')" ]

  follow log1 "$install" "Remove the package"
  on log1 sh -c '[ ! -e /usr/lib/mlog ] && [ ! -e /run/mlog.pid ] && cmp /etc/mlog/mlog.conf /tmp/configuration'
  follow log1 "$install" "Install on Debian or Ubuntu" $as_admin
  serves log1 10.94.0.1:9094
  all_there log1:9094
  follow log1 "$install" "Remove the configuration and all data"
  on log1 sh -c '[ ! -e /etc/mlog ] && [ ! -e /var/lib/mlog ] && ! getent passwd mlog'
}

bootstrap() { # three new servers form a secure cluster, and an application connects
  client_machine
  for n in 1 2 3; do
    machine log$n $n
    printf '#!/bin/sh\n' >"$layers/log$n/root/usr/bin/nice" # no ahead-of-time caches
    download log$n "$old"/*.deb
    follow log$n "$install" "Install on Debian or Ubuntu"
  done
  follow log1 "$setup" "Generate the files"
  for n in 1 2 3; do
    carry log1 /root/mlog-secure/log$n log$n
    sed "s/log1/log$n/" "$setup" >"$layers/page"
    follow log$n "$layers/page" "Start each broker"
  done
  follow log1 "$setup" "Check the cluster" --chdir=/root/mlog-secure MLOG_TIMEOUT=120s
  admit_client log1 /root/mlog-secure
  wait_for 60 "three brokers in service" three_in_service
  follow log1 "$setup" "Connect an application" --chdir=/root/mlog-secure $as_admin

  carry log1 /root/mlog-secure/clients/shop client
  client_file=shop/client.conf
  seq 100 | client produce orders
  client consume orders --from-beginning --until-end | sort -n | cmp - <(echo hello && seq 100)
  echo "all 101 records are there"
}

cluster() { # three servers, upgraded one after the other under load
  local brokers=log1:9094,log2:9094,log3:9094
  client_machine
  for n in 1 2 3; do
    machine log$n $n
    printf '#!/bin/sh\n' >"$layers/log$n/root/usr/bin/nice" # no ahead-of-time caches, which would take most of the time
    download log$n "$old"/*.deb
    follow log$n "$install" "Install on Debian or Ubuntu"
    if [ $n = 1 ]; then
      follow log1 "$install" "With TLS and authentication"
      admit_client log1 /root/mlog-secure
      follow log1 "$growing" "Prepare the configuration"
    else
      carry log1 /root/mlog-secure/log$n log$n
      sed "s/log2/log$n/" "$growing" >"$layers/page"
      follow log$n "$layers/page" "Join each new server"
    fi
    serves log$n 127.0.0.1:9094
  done
  wait_for 60 "three brokers in service" three_in_service
  follow log1 "$growing" "Wait for the replicas"
  write $brokers 3
  for n in 1 2 3; do
    download log$n "$new"/*.deb
    sed "s/log2/log$n/; s/node-2/node-$n/" "$upgrade" >"$layers/page"
    follow log1 "$layers/page" "Check that a broker is safe to stop"
    follow log$n "$layers/page" "Upgrade the broker"
  done
  stop_writing
  all_there $brokers
}

three_in_service() { [ "$(client cluster | grep -cw up)" = 3 ]; }

tarball() { # tried by hand, made a service, upgraded under load
  client_machine
  machine log1 1
  download log1 "$old"/mlog-[0-9]*.tar.gz
  follow log1 "$install" "Try the archive" &
  wait_for 60 "the unpacked files" on log1 sh -c 'ls mlog-*/bin/await-ready'
  on log1 sh -c 'mlog-*/bin/await-ready 60 127.0.0.1:9094'
  wait_for 300 "the cache that the first server makes" on log1 sh -c 'ls mlog-*/dist/mlog-*.aot'
  kill "$(java_of log1)"
  wait

  follow log1 "$install" "Install the archive as a service"
  follow log1 "$install" "Without security"
  serves log1 10.94.0.1:9094
  own_java
  write log1:9094 1
  download log1 "$new"/mlog-[0-9]*.tar.gz
  follow log1 "$upgrade" "Upgrade an archive installation"
  stop_writing
  all_there log1:9094
}

portable() { # verified, run by hand, made a service and upgraded under load, with the machine's own Java
  client_machine
  machine log1 1
  mkdir "$layers/log1/root/usr/lib/jvm/25"
  mount --bind -o ro "$("$checkout/bin/find-jdk")" "$layers/log1/root/usr/lib/jvm/25"
  download log1 "$old"/mlog-portable-*.tar.gz "$old/SHA256SUMS"
  follow log1 "$install" "Choose a package"
  follow log1 "$install" "Run the portable archive" MLOG_AOT=off &
  wait_for 120 "the broker" on log1 sh -c 'mlog-portable-*/bin/await-ready 1 127.0.0.1:9094'
  kill "$(java_of log1)"
  wait

  sed 's/mlog-\[0-9]/mlog-portable-/' "$install" "$upgrade" >"$layers/portable.md" # as the page instructs
  follow log1 "$layers/portable.md" "Install the archive as a service"
  follow log1 "$install" "Without security"
  serves log1 10.94.0.1:9094
  [[ $(on log1 sh -c 'readlink /proc/$(cat /run/mlog.pid)/exe') == */usr/lib/jvm/25/bin/java ]]
  write log1:9094 1
  download log1 "$new"/mlog-portable-*.tar.gz
  follow log1 "$layers/portable.md" "Upgrade an archive installation"
  stop_writing
  all_there log1:9094
}

container_machines() { # PORT INNER: the container's port INNER is published as PORT of another machine
  machine server 1
  machine inside 5
  client_machine
  on client ip route add blackhole 10.94.0.5 # outside nobody reaches the container itself
  cp "$tests/publish.py" "$layers/server/root/root/"
  on server python3 -I /root/publish.py "$1" 10.94.0.5 "$2" &
}

container() { # run, and upgraded under load
  container_machines 9094 9094
  printf '#!/bin/sh\necho "$@" >>/root/docker\n' >"$layers/server/root/usr/bin/docker"
  chmod +x "$layers/server/root/usr/bin/docker"
  follow server "$containers" "Build the image"
  follow server "$containers" "Run with TLS and authentication"
  local told=$layers/server/root/root/docker
  grep -qx 'build --tag mlog --file infra/Dockerfile .' "$told"
  grep -q 'run .*--publish 9094:9094 ' "$told"

  image "$old"
  variables=
  cp -a "$layers/server/root/srv/mlog" "$layers/inside/root/srv/" # the volumes
  ln -s /srv/mlog/log1 "$layers/inside/root/etc/mlog"
  start_container $(sed -n 's/^run --rm .* mlog //p' "$told")
  wait $container
  run_container
  admit_client inside /srv/mlog
  write log1:9094 1
  follow server "$upgrade" "Upgrade a container"
  kill "$(java_of inside)"
  wait $container
  image "$new"
  run_container
  stop_writing
  all_there log1:9094
}

testcontainers() { # the steps of KafkaContainer and ConfluentKafkaContainer of Testcontainers 2.0, then a generic container
  container_machines 32771 9092
  image "$old"
  local listeners=PLAINTEXT://log1:32771,BROKER://0a1b2c3d4e5f:9093 status=0
  for maker in kafka confluent; do
    kafka_module $maker $listeners
    wait_for 60 "the line that Testcontainers waits for" grep 'Transitioning from RECOVERY to RUNNING' "$layers/log"
    on client curl -sSf http://log1:32771/ready
    healthy
    through_kcat client log1:32771 $maker
    on client kcat -b log1:32771 -L -t $maker | grep 'with 2 partitions'
    remove_container
  done

  for name in inside server; do echo '10.94.0.5 kafka' >>"$layers/$name/root/etc/hosts"; done # the network alias
  kafka_module kafka $listeners,TC-0://kafka:19092 TC-0://kafka:19092
  wait_for 60 "the line that Testcontainers waits for" grep 'Transitioning from RECOVERY to RUNNING' "$layers/log"
  through_kcat server kafka:19092 with-listener
  on client kcat -b log1:32771 -L | grep 'at log1:32771'
  remove_container

  variables=
  start_container $(instructions CMD | tr -d '[],"') >"$layers/log" 2>&1
  wait $container || status=$?
  [ $status = 2 ]
  grep 'mlog security init' "$layers/log"

  variables=MLOG_INSECURE=true
  start_container $(instructions CMD | tr -d '[],"')
  wait_for 60 "/ready" on server curl -sSf http://10.94.0.5:9094/ready
  through_kcat server 10.94.0.5:9092 generic
}

hardened() { # the image as Kubernetes runs it: a read-only root and a noexec temporary directory
  container_machines 9094 9094
  image "$old"
  local root=$layers/inside/root
  [[ $(instructions USER) =~ ^[0-9]+$ ]]
  mount -t tmpfs -o uid=9094 tmpfs "$root/var/lib/mlog"
  mount -o remount,noexec "$root/tmp"
  mount -o remount,bind,ro "$root"
  variables='MLOG_ADVERTISE_ADDR=log1 MLOG_CONFIG=/tmp/secure/log1/mlog.conf'
  inside bin/mlog security init --dir /tmp/secure --hosts log1
  start_container server >"$layers/log" 2>&1
  wait_for 60 "health" healthy
  carry inside /tmp/secure/clients/admin client
  client_file=admin/client.conf
  for codec in zstd snappy lz4; do
    seq 100 | client produce $codec --compression $codec
    client consume $codec --from-beginning --until-end | cmp - <(seq 100)
  done
  for library in zstd-jni snappyjava lz4-java netty_tcnative netty_transport_native_epoll; do
    grep -q "/opt/mlog/runtime/native/lib$library" "/proc/$(java_of inside)/maps"
  done

  # The runtime trusts the CAs of the machine on which it runs, and no others.
  client_file=
  local login='--addrs log1:9094 --tls --login admin --password-file admin/password --timeout 5'
  if client topic list $login; then exit 1; fi
  on client sh -c 'cat admin/ca.pem >>/etc/ssl/certs/ca-certificates.crt'
  client topic list $login
  [ ! -e "$root/opt/mlog/runtime/lib/security/cacerts" ]
  echo "all 300 records are there"
}

maintainer() { # the package's scripts start only a broker that was running, and only if the policy allows it
  machine log1 1
  printf '#!/bin/sh\n' >"$layers/log1/root/usr/bin/nice" # no ahead-of-time caches
  download log1 "$old"/*.deb "$new"/*.deb
  local first second policy=$layers/log1/root/usr/sbin/policy-rc.d
  first=$(basename "$old"/*.deb) second=$(basename "$new"/*.deb)
  stopped() { ! on log1 systemctl is-active mlog; }

  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod +x "$policy"
  on log1 dpkg -i "$first"
  stopped
  rm "$policy"
  on log1 dpkg -i "$second"
  stopped

  on log1 systemctl start mlog
  on log1 rm /etc/systemd/system/multi-user.target.wants/mlog.service
  on log1 sh -c 'seq 100 | mlog produce load'
  on log1 dpkg -i "$first"
  serves log1 127.0.0.1:9094

  # dpkg aborts an upgrade whose preinst fails, after the old prerm has stopped the broker.
  on log1 sh -c 'mkdir -p bad/DEBIAN && cd bad/DEBIAN && printf "#!/bin/sh\nexit 1\n" >preinst && chmod 755 . preinst'
  dpkg-deb -f "$new"/*.deb >"$layers/log1/root/root/downloads/bad/DEBIAN/control"
  on log1 dpkg-deb --build bad
  if on log1 dpkg -i bad.deb; then exit 1; fi
  serves log1 127.0.0.1:9094
  on log1 mlog consume load --from-beginning --until-end | cmp - <(seq 100)
  echo "all 100 records are there"
}

kafka_module() { # MAKER ADVERTISED [WITH_LISTENER]: a shell waits for a script, which is copied in once the published port is known
  local script=/tmp/testcontainers_start.sh
  variables='KAFKA_NODE_ID=1 KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093,CONTROLLER://0.0.0.0:9094'${3:+,$3}
  variables+=' KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,TC-0:PLAINTEXT'
  variables+=' KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9094 KAFKA_INTER_BROKER_LISTENER_NAME=BROKER'
  variables+=' KAFKA_NUM_PARTITIONS=2' # of the module's user
  start_container sh -c "until [ -f $script ]; do sleep 0.1; done; $script" >"$layers/log" 2>&1
  printf '#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS=%s\n/etc/%s/docker/run\n' "$2" "$1" |
    on inside sh -c "cat >$script.part && chmod 777 $script.part && mv $script.part $script"
}

through_kcat() { # NAME ADDR TOPIC: written there, and read by a group
  seq 100 | on "$1" timeout 60 kcat -b "$2" -P -t "$3"
  on "$1" timeout 60 kcat -b "$2" -G readers -X auto.offset.reset=earliest -c 100 "$3" | sort -n | cmp - <(seq 100)
  echo "all 100 records are there"
}

run_container() { # as the page's last `docker run` has it
  start_container $(sed -n 's/^run .* mlog //p' "$layers/server/root/root/docker" | tail -n 1)
  wait_for 60 "health" healthy
}

"$scene"
