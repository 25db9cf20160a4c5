# What Docker makes of the Dockerfile: its steps, on the machine "inside". Source it after machines.sh, with $checkout set.
instructions() { sed -e ':joined' -e '/\\$/{N;s/\\\n//;b joined' -e '}' "$dockerfile" | sed -n "s/^$1 //p"; }

image() { # FOLDER with the archive and the directory kafka-tools, as target/ has them
  dockerfile=$checkout/infra/Dockerfile
  local root=$layers/inside/root from to steps
  steps=$(instructions RUN)
  if [ -e "$root/opt/mlog" ]; then steps=$(tail -n 1 <<<"$steps"); fi # Only the last step follows the copies.
  while read -r from to; do
    rm -rf "$root$to"
    case $from in
      target/mlog) mkdir "$root$to" && tar xzf "$1"/mlog-[0-9]*.tar.gz --strip-components=1 --no-same-owner -C "$root$to" ;;
      target/*) cp -R --preserve=mode "$1/${from#target/}" "$root$to" ;;
      *) cp -R "$checkout/$from" "$root$to" && chmod -R go= "$root$to" ;; # as from a checkout that only its owner may read
    esac
  done < <(instructions COPY)
  on inside sh -c 'ln -sf true /usr/bin/apt-get' # The machine has no network, and uses this machine's programs.
  on inside sh -ec "$steps"
  mount -t tmpfs tmpfs "$root/dev/shm"
}

inside() { # COMMAND…: with the image's folder, user and variables, and those in $variables; $user overrides the user
  # shellcheck disable=SC2046 # several words
  on inside env -C "$(instructions WORKDIR)" PATH=/usr/local/bin:/usr/sbin:/usr/bin $(instructions ENV) $variables \
    setpriv --reuid "${user:-$(instructions USER)}" --regid "${user:-$(instructions USER)}" --clear-groups "$@"
}

start_container() { # COMMAND…
  inside $(instructions ENTRYPOINT | tr -d '[],"') "$@" &
  container=$!
}

healthy() { inside sh -c "$(instructions HEALTHCHECK | sed 's/.* CMD //')"; }

remove_container() {
  kill -9 "$(java_of inside)"
  wait $container || true
  on inside find /dev/shm /tmp /var/lib/mlog -mindepth 1 -delete
}
