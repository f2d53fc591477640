# Reads the files in .ci/steps, and turns the command line into a list of steps.
#
# Each file but common.sh is a tier, or a job in the folder of its tier. Its first line describes it, and `steps` lists its steps.
# A step is a function without an underscore in its name, below a comment whose first sentence describes it. A file may add its
# steps to these lists:
beside=()            # they start in the background, after `tools`
after_build=()       # they start in the background, after `build`
needs_no_build=()    # they run even if `build` or `programs` has failed
reads_no_markdown=() # their results outlast a change of the manual
reads_commit=()      # they read the last commit, and not only the working tree

# The steps of each tier and job, and the description of each step.
declare -A group=() purpose=()

# is_among WORD WORD..
is_among() { [[ " ${*:2} " == *" $1 "* ]]; }

source .ci/steps/common.sh
groups=()
for tier in check gate long release weekly bench; do
  for file in ".ci/steps/$tier.sh" ".ci/steps/$tier"/*.sh; do
    [ -e "$file" ] || continue
    # shellcheck source=/dev/null
    source "$file"
    name=${file#.ci/steps/}
    groups+=("${name%.sh}")
    group[${name%.sh}]=${steps[*]}
  done
done
known=${group[*]//+/ }

while read -r name sentence; do
  is_among "$name" "$known" || { echo ".ci/run: the step $name belongs to no tier: add it to \`steps\` in its file" >&2 && exit 2; }
  purpose[$name]=$sentence
done < <(find .ci/steps -name '*.sh' ! -name common.sh -exec awk '
  /^# / { comment = comment substr($0, 2); next }
  /^[a-z0-9-]+\(\)/ { sub(/\(.*/, ""); sub(/\. .*/, ".", comment); print $0 comment }
  { comment = "" }' {} +)
for name in $known; do
  [ -n "${purpose[$name]:-}" ] || { echo ".ci/run: the step $name needs a function with a comment above it" >&2 && exit 2; }
done

print_list() {
  local name step
  for name in "${groups[@]}"; do
    echo "$name: $(sed -n '1s/^# //p' ".ci/steps/$name.sh")"
    for step in ${group[$name]//+/ }; do printf '  %-22s%s\n' "$step" "${purpose[$step]}"; done
    echo
  done
}

# The entries to run, each a step or STEP+STEP, and the steps that run even if they have passed. The result of `tools` says
# nothing about a machine that has only the cache of another.
plan=() forced=(tools)

# add_group NAME: adds the entries of a tier or job that the plan does not have yet.
add_group() {
  local entry
  for entry in ${group[$1]}; do
    is_among "$entry" "${plan[@]}" || plan+=("$entry")
    [[ $1 != @(check|gate|bench) && $mode != --force ]] || force "$entry"
  done
}

force() { [ "$mode" = --resume ] || forced+=("${1//+/ }"); }

# make_plan ARGUMENT..
make_plan() {
  local argument name
  for argument in "$@"; do
    if is_among "$argument" "${groups[@]}"; then
      # A tier includes its jobs, and a job begins with the steps of its tier.
      for name in "${groups[@]}"; do
        if [[ $name == "$argument" || $name == "$argument"/* || $argument == "$name"/* ]]; then add_group "$name"; fi
      done
    else
      [ -n "$argument" ] || { echo ".ci/run: an argument is empty" >&2 && exit 2; }
      for name in ${argument//+/ }; do
        is_among "$name" "$known" || { echo ".ci/run: there is no step $name. '.ci/run --list' prints all" >&2 && exit 2; }
      done
      plan+=("$argument")
      force "$argument"
    fi
  done
}
