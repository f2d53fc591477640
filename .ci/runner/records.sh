# Keeps the result of each step under a hash of its inputs, which does not depend on the folder of the checkout. The first line of a
# record has the result and the seconds, and each further line something that the step could not check.
records=$cache/results

# Prints a line with the hash of each file in the working tree, committed or not, and one for each executable file and each link.
print_sources() {
  local file files=()
  while IFS= read -rd '' file; do
    if [ -L "$file" ]; then
      echo "link to $(readlink "$file")  $file"
    elif [ -f "$file" ]; then
      files+=("$file")
      [ ! -x "$file" ] || echo "executable  $file"
    fi
  done < <(git ls-files -z --cached --others --exclude-standard | LC_ALL=C sort -zu)
  # A file that has just been deleted gets no line.
  printf '%s\0' "${files[@]}" | xargs -0 sha256sum -- || true
}

print_inputs() { print_environment && print_sources; }

# inputs_of STEP: passes on the lines of print_inputs that the step depends on.
inputs_of() {
  if is_among "$1" "${reads_no_markdown[@]}"; then grep -v '\.md$'; else cat; fi
  if is_among "$1" "${reads_commit[@]}"; then git rev-parse 'HEAD^{tree}'; fi
}

# record_of STEP: reads the step's inputs, and prints the path of its record.
record_of() { echo "$records/$(sha256sum | cut -c-32)/$1"; }

has_passed() { grep -qs '^passed ' <(head -n1 "$1" 2>/dev/null); }

print_status() {
  local name step record result seconds open=()
  print_inputs >"$work/inputs"
  for name in "${groups[@]}"; do
    echo "$name"
    for step in ${group[$name]//+/ }; do
      record=$(inputs_of "$step" <"$work/inputs" | record_of "$step")
      if [ -e "$record" ]; then
        read -r result seconds <"$record"
        printf '  %-22s%-8s%6s s\n' "$step" "$result" "$seconds"
        sed '1d; s/^/    NOT CHECKED: /' "$record"
      else
        result='not run'
        printf '  %-22s%s\n' "$step" "$result"
      fi
      [[ $result == passed || $name != @(gate|long|long/*) ]] || is_among "$name" "${open[@]}" || open+=("$name")
    done
  done
  [ ${#open[@]} = 0 ] || { printf '\nNot passed on this tree: %s\n' "${open[*]}" && return 1; }
  printf '\nThe gate and the long tier have passed on this tree.\n'
}
