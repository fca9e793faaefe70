# shellcheck shell=bash disable=SC2034  # sourced
# Finds the other images' scripts that the user has replaced, and tracks which of them have run. Three variables carry that to the server:
#   START_SCRIPTS_CALLED   the replaced scripts that a command line has named
#   START_SCRIPTS_ASSUMED  the replaced scripts that were skipped because their text suggests that they have run
#   START_SCRIPTS_TRACKED  set if the toolkit was the container's first command, so that no script can have run before it

# Empty, except in a copy of the image's file system.
_zk_image_root=${BASH_SOURCE%/opt/zk-bootstrap/*}
_zk_official_entrypoint=$_zk_image_root/docker-entrypoint.sh
_zk_bitnami_dir=$_zk_image_root/opt/bitnami/scripts/zookeeper
_zk_confluent_dir=$_zk_image_root/etc/confluent/docker
_zk_start_scripts=("$_zk_official_entrypoint" {"$_zk_bitnami_dir","$_zk_image_root"}/{entrypoint,run}.sh "$_zk_confluent_dir"/{run,launch})
_zk_setup_scripts=("$_zk_bitnami_dir"{/setup,-env}.sh "${_zk_bitnami_dir%/*}/libzookeeper.sh" "$_zk_confluent_dir"/{configure,ensure})

# is_replaced PATH: true if the file differs from the copy that the image's build has saved.
is_replaced() {
  local original=$_zk_image_root/usr/share/zk-bootstrap/originals${1#"$_zk_image_root"} before='' now=''
  [[ -f $1 && -f $original ]] || return
  IFS= read -rd '' before <"$original"
  IFS= read -rd '' now 2>/dev/null <"$1"
  [[ $now != "$before" ]]
}

was_called() { [[ :${START_SCRIPTS_CALLED-}: == *:"$1":* ]]; }
was_assumed_to_run() { [[ :${START_SCRIPTS_ASSUMED-}: == *:"$1":* ]]; }

# code_matches PATH GREP_ARG...: searches a script, except for its comments.
code_matches() { grep -sv '^\s*#' "$1" | grep -q "${@:2}"; }

# names_path SCRIPT PATH: true if the script's code has the whole path. /run.sh.orig and "$dir"/run.sh do not name /run.sh.
names_path() {
  local word
  while read -r word; do
    [[ $word == */* && ($word -ef $2 || $word == *"../${2##*/}") ]] && return
  done < <(sed "/^\s*#/d; s/[\"']//g; s/{[[:alnum:]_]*:\{0,1\}[-+]/ /g" "$1" 2>/dev/null | grep -aoE '[$})]?[[:alnum:]_./+~@-]+')
  return 1
}

# track_command ARG...: records the replaced scripts in a command line, including those in the argument of `sh -c`.
track_command() {
  local path word words
  # Every shell exports PWD, and container runtimes do not.
  grep -qsz '^PWD=' /proc/$$/environ || export START_SCRIPTS_TRACKED=true
  (($#)) || return 0
  # A file command, as in `chmod +x SCRIPT`, names a script without running it.
  IFS=$' \t\n;&|()"\'' read -rd '' -a words < <(echo "$*" | sed -E 's/\b(cat|chmod|chown|cp|ls|sed) [^;&|]*//g')
  for path in "${_zk_start_scripts[@]}" "${_zk_setup_scripts[@]}"; do
    for word in "${words[@]}"; do
      [[ $word -ef $path ]] && is_replaced "$path" && ! was_called "$path" && export START_SCRIPTS_CALLED+=":$path"
    done
  done
}

# log_start MESSAGE [FIX [ending]]
log_start() {
  printf '%s\n' "zk-bootstrap: $1" ${2:+"  fix: $2"} | "${BASH_SOURCE%/*}/../log-lines" "${3-}"
}
