# Gives the command line the super user's password. A file keeps it out of the pod's environment.
# Like the server, it drops a byte order mark.
password=$(LC_ALL=C sed -e "1s/^$(printf '\357\273\277')//" -e 's/\\/\\\\/g' /etc/baton-auth/superPassword)
(umask 077 && printf 'auth=digest:super:%s\n' "$password" >"$BATON_CONFIG")
