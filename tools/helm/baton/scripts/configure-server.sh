# The server ID is the pod's ordinal plus one.
id=$((${POD_NAME##*-} + 1))
if [ "$id" -gt "$CHART_PODS" ]; then
    echo "The Helm chart owns the membership of this ensemble, and $POD_NAME is not a member." \
        "Scale the StatefulSet back to $CHART_PODS, and run: helm upgrade RELEASE CHART --reuse-values --set members=N" >&2
    exit 2
fi
# A retired pod keeps the old list, so it can vote until the others have agreed on the new one.
size=$CHART_MEMBERS
[ "$id" -le "$size" ] || size=$CHART_PODS
{
    printf '%s\n' "$CHART_CONFIG"
    for n in $(seq "$size"); do
        echo "server.$n=${POD_NAME%-*}-$((n - 1)).$CHART_MEMBER_SUFFIX"
    done
} >/etc/baton/zoo.cfg

[ -s /var/lib/baton/myid ] || echo "$id" >/var/lib/baton/myid
read -r stored </var/lib/baton/myid || true
if [ "$stored" != "$id" ]; then
    echo "The volume of $POD_NAME belongs to member $stored, but this pod is member $id." \
        "Give the pod its own volume, or an empty one." >&2
    exit 4
fi
