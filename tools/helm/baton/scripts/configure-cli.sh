# Gives the command line the super user's password. A file keeps it out of the pod's environment.
password=$(sed 's/\\/\\\\/g' /etc/baton-auth/superPassword)
(umask 077 && printf 'auth=digest:super:%s\n' "$password" >"$BATON_CONFIG")
