# The shell of one page. $SESSION is the test's folder, and $CHECKOUT stands for the repository.
set -e -o pipefail

# An HTTP error fails the block, even where the shell ignores an exit code.
curl() {
  local status=0 fail=--fail-with-body own=' (--fail|-[a-zA-Z]*f[a-zA-Z]*) '
  if [[ " $* " =~ $own ]]; then fail=--fail; fi
  command curl "$fail" --no-progress-meter --noproxy '*' "$@" || status=$?
  if [ "$status" = 22 ]; then touch "$SESSION/http-error"; fi
  return "$status"
}

# npm's own start costs more than most commands. With $SPARE_NPM, Millrace's commands run without it.
npm() {
  case $1 in
    # It ran before the tests. Another run would remove their packages.
    ci) ;;
    start)
      if [ -n "$SPARE_NPM" ] && [ "$PWD" -ef "$CHECKOUT" ]; then
        copy_empty_installation
        run_bundle
      else
        command npm "$@"
      fi
      ;;
    # See test/support/certificates.mjs.
    install) NODE_EXTRA_CA_CERTS=$TEST_EXTRA_CA_CERTS command npm "$@" ;;
    *) command npm "$@" ;;
  esac
}

# On any page, at most the first `npx millrace` goes through npm.
[ -z "$SPARE_NPM" ] || : > "$SESSION/used-npx"
npx() {
  if [ "$1" = millrace ] && [ -e "$SESSION/used-npx" ] && [ -x node_modules/.bin/millrace ]; then
    local program=node_modules/.bin/millrace cli=$CHECKOUT/packages/cli
    # The workspace's command would first check whether its build is up to date.
    if [ "$program" -ef "$cli/bin/millrace.mjs" ]; then program=$cli/dist/main.js; fi
    node "$program" "${@:2}"
  else
    : > "$SESSION/used-npx"
    command npx "$@"
  fi
}

# background NAME COMMAND…: runs the command as in another terminal.
background() {
  [ ! -e "$SESSION/$1.pid" ] || { echo "Stop $1 first."; return 1; }
  : > "$SESSION/$1.log"
  set -m
  ("${@:2}") >> "$SESSION/$1.log" 2>&1 < /dev/null &
  set +m
  echo $! > "$SESSION/$1.pid"
}

# `ps` reads every process of the machine, so it is asked only when the shell's own job has ended.
is_running() {
  [[ $'\n'$(jobs -pr)$'\n' != *$'\n'$(< "$SESSION/$1.pid")$'\n'* ]] || return 0
  ps -A -o pgid= -o stat= | grep -E "^ *$(< "$SESSION/$1.pid") +[^Z ]" > /dev/null
}

# stop NAME [SIGNAL]: presses Ctrl-C and waits. Fails if the command had already failed.
stop() {
  local pid status=0 deadline=$((SECONDS + 40))
  pid=$(< "$SESSION/$1.pid")
  if is_running "$1"; then kill -s "${2:-INT}" -- "-$pid" || :; else wait "$pid" || status=$?; fi
  while is_running "$1"; do
    if ((SECONDS > deadline)); then status=1; kill -s KILL -- "-$pid" || :; fi
    sleep 0.1
  done
  rm "$SESSION/$1.pid"
  [ "$status" = 0 ] || { echo "$1 failed, or did not stop."; return 1; }
}

# Stops the newest first, because services need Millrace while they drain.
stop_all() {
  local name status=0
  for name in $(ls -t "$SESSION" | sed -n '/^millrace\.pid$/d; s/\.pid$//p') millrace; do
    if [ -e "$SESSION/$name.pid" ]; then stop "$name" || status=1; fi
  done
  return "$status"
}
trap stop_all EXIT

logs() { cat "$SESSION/$1.log"; }

# Fails if the page has left a file that `git status` would show in the repository.
expect_no_untracked_files() {
  local path status=0
  git init -q "$SESSION/git"
  git -C "$CHECKOUT" --git-dir="$SESSION/git/.git" --work-tree=. \
    ls-files --others --exclude-from="$DOCS/../../.gitignore" > "$SESSION/untracked"
  while read -r path; do
    # The session itself made the links and package.json.
    [ -L "$CHECKOUT/$path" ] || [ "$path" = package.json ] || { echo "untracked: $path"; status=1; }
  done < "$SESSION/untracked"
  return "$status"
}

# admin METHOD PATH [BODY]: calls /v1/PATH with the admin key.
admin() {
  curl -X "$1" "http://127.0.0.1:$MILLRACE_HTTP_PORT/v1/$2" \
    -H "Authorization: Bearer $(< "$CHECKOUT/.millrace/admin.key")" \
    ${3:+-H 'Content-Type: application/json' -d "$3"}
}

# pick EXPRESSION: prints a part of the JSON on stdin, such as `data[0].id`.
pick() {
  node -p "const part = JSON.parse(fs.readFileSync(0)).$1; assert(part !== undefined);
    typeof part === 'string' ? part : JSON.stringify(part)"
}

# It needs less processor time than `npm start`.
run_bundle() { cd "$CHECKOUT" && exec node "$DOCS/../support/run-millrace.mjs"; }

copy_empty_installation() {
  [ -z "$EMPTY_INSTALLATION" ] || [ -e "$CHECKOUT/.millrace" ] ||
    cp -a "$EMPTY_INSTALLATION" "$CHECKOUT/.millrace"
}

# start_millrace [TOPIC…]: runs the bundle as `millrace`, and creates the topics.
start_millrace() {
  copy_empty_installation
  background millrace run_bundle
  until grep -q 'listens on' "$SESSION/millrace.log"; do
    is_running millrace
    sleep 0.2
  done
  # On a busy machine, the greeting does not wait for the last checks of /readyz.
  until command curl -fs --noproxy '*' -o /dev/null "http://127.0.0.1:$MILLRACE_HTTP_PORT/readyz"; do
    is_running millrace
    sleep 0.2
  done
  create_topics "$@"
}

# use_millrace [TOPIC…]: uses the Millrace of shared-millrace.ts, and creates the topics.
use_millrace() {
  ln -s "${SHARED_DATA_DIR:?}" "$CHECKOUT/.millrace"
  create_topics "$@"
}

create_topics() {
  local topic
  for topic; do admin PUT "topics/$topic" '{}'; done
}

# new_nest_project FOLDER: stands in for `nest new`, with the repository's packages, and goes there.
new_nest_project() {
  cp -R "$DOCS/fixtures/nest-project" "$1"
  cd "$1"
  ln -s "$CHECKOUT/node_modules" node_modules
}

# copy_files_of PAGE PATH…: saves the `file` blocks of another page, with their ports as written.
copy_files_of() {
  local path
  for path in "${@:2}"; do
    mkdir -p "$(dirname "$path")"
    sed -n "\\|test: file $path |,"'/^```$/p' "$CHECKOUT/docs/$1" | sed '1,3d; $d' > "$path"
    test -s "$path"
  done
}
