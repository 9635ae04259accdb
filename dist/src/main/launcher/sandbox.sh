# shellcheck shell=bash
# Sourced by the installed launcher. The sandbox of miso.service makes directories read-only or hides them, although they look fine
# from a shell. The node can only report the system's error, so this file names the responsible setting of the unit.

# Prints a hint for each configured directory that the sandbox blocks. Prints nothing outside miso.service.
explain_sandbox() {
  # systemd sets this variable for StateDirectory=miso.
  case ${STATE_DIRECTORY:-} in
    */miso) ;;
    *) return 0 ;;
  esac
  [ "${MISO_STORAGE_MODE:-}" = none ] || explain_unwritable MISO_DATA_DIR "${MISO_DATA_DIR:-}"
  explain_unwritable MISO_EXPORT_DIR "${MISO_EXPORT_DIR:-}"
  if is_in_home "${MISO_SECURITY_DIR:-}" && [ ! -d "$MISO_SECURITY_DIR" ]; then
    warn "the service cannot read MISO_SECURITY_DIR ($MISO_SECURITY_DIR), because miso.service hides home directories (ProtectHome=yes). Move the files to /etc/miso/security."
  fi
}

explain_unwritable() { # variable directory
  local existing=$2
  [ -n "$2" ] || return 0
  while [ ! -e "$existing" ]; do existing=$(dirname -- "$existing"); done
  if [ -w "$existing" ]; then
    case $2/ in
      /tmp/* | /var/tmp/*)
        warn "the files in $1 ($2) are deleted whenever the service stops, because miso.service has private temporary directories (PrivateTmp=yes). Choose a directory outside /tmp and /var/tmp."
        ;;
    esac
  elif is_in_home "$2"; then
    warn "the service cannot write to $1 ($2), because miso.service hides home directories (ProtectHome=yes). Choose a directory outside /home, /root and /run/user."
  else
    warn "the service cannot write to $1 ($2). miso.service allows writes only to $STATE_DIRECTORY (ProtectSystem=strict). Create the directory with the user miso as its owner, run 'systemctl edit miso', and add 'ReadWritePaths=$2' under [Service]."
  fi
}

is_in_home() {
  case $1/ in
    /home/* | /root/* | /run/user/*) return 0 ;;
    *) return 1 ;;
  esac
}
