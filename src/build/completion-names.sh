# shellcheck shell=bash
# The names that only the running cluster knows. These queries start no JVM.

# Prints the parts of the status JSON that match an extended regular expression.
function _heartbeat_status() {
  [ -S "${HA_RUN_DIR:-/run/heartbeat}/control" ] || return
  ha status --json 2>/dev/null | grep -oE "$1"
}

# The groups, their labels, the databases, and the services that only one group has.
function _heartbeat_groups() {
  _heartbeat_status '"name":"[^"]*",("label":"[^"]*",)?"preferred"|"text":"[^"]*","lastRun"' |
    awk -F '"' '
      function offer(name) { if (!offered[name]++) print name }
      $2 == "name" { group = $4; offer(group); if ($6 == "label") offer($8) }
      $2 == "text" {
        script = $4
        if (sub(/^primary::postgresql::/, "", script)) {
          offer(script)
          script = "postgresql::" script
          offer(script)
        }
        sub(/::.*/, "", script)
        if (script !~ /^([0-9]+\.|IP(v6)?addr2?$|OCF$)/ && !seen[group, script]++) groups[script]++
      }
      END { for (script in groups) if (groups[script] == 1) offer(script) }'
}

function _heartbeat_nodes() {
  [ -S "${HA_RUN_DIR:-/run/heartbeat}/control" ] || return
  cl_status listnodes -n 2>/dev/null
}

# The nodes that can run groups: all but the witnesses.
function _heartbeat_owners() {
  _heartbeat_status '"name":"[^"]*","type":"normal"|"witness":true' |
    awk -F '"' '
      $2 == "name" { nodes[++count] = $4 }
      $2 == "witness" { count-- }
      END { for (i = 1; i <= count; i++) print nodes[i] }'
}
