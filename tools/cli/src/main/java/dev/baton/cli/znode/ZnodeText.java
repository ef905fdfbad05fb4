package dev.baton.cli.znode;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.data.Stat;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats and parses values as ZooKeeper's shell does. */
final class ZnodeText {
    private static final String PERMS = "cdrwa";
    private static final int[] BITS = {Perms.CREATE, Perms.DELETE, Perms.READ, Perms.WRITE, Perms.ADMIN};
    private static final int HEX_COLUMNS = 16;

    private ZnodeText() {}

    static String of(Stat stat) {
        return "cZxid = " + hex(stat.czxid())
                + "\nctime = " + new Date(stat.ctime())
                + "\nmZxid = " + hex(stat.mzxid())
                + "\nmtime = " + new Date(stat.mtime())
                + "\npZxid = " + hex(stat.pzxid())
                + "\ncversion = " + stat.cversion()
                + "\ndataVersion = " + stat.version()
                + "\naclVersion = " + stat.aversion()
                + "\nephemeralOwner = " + hex(stat.ephemeralOwner())
                + "\ndataLength = " + stat.dataLength()
                + "\nnumChildren = " + stat.numChildren();
    }

    static Map<String, Object> object(Stat stat) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("cZxid", hex(stat.czxid()));
        object.put("ctime", stat.ctime());
        object.put("mZxid", hex(stat.mzxid()));
        object.put("mtime", stat.mtime());
        object.put("pZxid", hex(stat.pzxid()));
        object.put("cversion", stat.cversion());
        object.put("dataVersion", stat.version());
        object.put("aclVersion", stat.aversion());
        object.put("ephemeralOwner", hex(stat.ephemeralOwner()));
        object.put("dataLength", stat.dataLength());
        object.put("numChildren", stat.numChildren());
        return object;
    }

    private static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }

    static String of(List<Acl> acl, Printer printer) {
        StringBuilder out = new StringBuilder();
        for (Acl entry : acl) {
            out.append(out.length() == 0 ? "" : "\n")
                    .append(printer.inline("'" + entry.id().scheme() + ",'"
                                    + entry.id().id()) + "\n: " + perms(entry.perms()));
        }
        return out.toString();
    }

    static List<String> list(List<Acl> acl) {
        return acl.stream()
                .map(entry -> entry.id().scheme() + ":" + entry.id().id() + ":" + perms(entry.perms()))
                .toList();
    }

    private static String perms(int bits) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < BITS.length; i++) {
            if ((bits & BITS[i]) != 0) {
                out.append(PERMS.charAt(i));
            }
        }
        return out.toString();
    }

    /**
     * Parses an ACL such as {@code world:anyone:r,digest:user:hash:cdrwa}.
     *
     * @throws CommandException if an entry is invalid. A znode with fewer permissions than intended could become
     *     inaccessible to all clients
     */
    static List<Acl> parseAcl(String text) {
        return parseAcl(List.of(text.split(",")));
    }

    /**
     * Parses the entries of an ACL as {@link #list} returns them. Unlike in the single-string form, their IDs can
     * contain commas.
     */
    static List<Acl> parseAcl(List<String> entries) {
        List<Acl> acl = new ArrayList<>();
        for (String entry : entries) {
            int first = entry.indexOf(':');
            int last = entry.lastIndexOf(':');
            if (first < 1 || first == last) {
                throw new CommandException(ExitCode.USAGE, entry + " does not have the form scheme:id:perm");
            }
            int perms = 0;
            for (char letter : entry.substring(last + 1).toCharArray()) {
                int bit = PERMS.indexOf(letter);
                if (bit < 0) {
                    throw new CommandException(
                            ExitCode.USAGE, "Unknown perm type: " + letter + ". Allowed: " + PERMS + ".");
                }
                perms |= BITS[bit];
            }
            acl.add(new Acl(perms, new AclId(entry.substring(0, first), entry.substring(first + 1, last))));
        }
        return acl;
    }

    /** Returns the bytes in hexadecimal, 16 per line. */
    static String hexDump(byte[] data) {
        String line = "+--------+-------------------------------------------------+----------------+";
        StringBuilder out = new StringBuilder("         +-------------------------------------------------+\n"
                + "         |  0  1  2  3  4  5  6  7  8  9  a  b  c  d  e  f |\n" + line);
        for (int start = 0; start < data.length; start += HEX_COLUMNS) {
            out.append(String.format(Locale.ROOT, "%n|%08x|", start));
            StringBuilder text = new StringBuilder();
            for (int i = start; i < start + HEX_COLUMNS; i++) {
                out.append(i < data.length ? String.format(Locale.ROOT, " %02x", data[i]) : "   ");
                boolean printable = i < data.length && data[i] > ' ' - 1 && data[i] < 0x7f;
                text.append(i >= data.length ? ' ' : printable ? (char) data[i] : '.');
            }
            out.append(" |").append(text).append('|');
        }
        return out.append('\n').append(line).toString();
    }
}
