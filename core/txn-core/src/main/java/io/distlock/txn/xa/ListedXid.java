package io.distlock.txn.xa;

import java.util.HexFormat;
import javax.transaction.xa.Xid;

/** A prepared branch as a database lists it. Immutable. */
class ListedXid implements Xid {

    private final int format;
    private final byte[] transaction;
    private final byte[] qualifier;

    ListedXid(int format, byte[] transaction, byte[] qualifier) {
        this.format = format;
        this.transaction = transaction.clone();
        this.qualifier = qualifier.clone();
    }

    /** The format and both parts in hexadecimal, separated by underscores. */
    static String text(Xid xid) {
        HexFormat hex = HexFormat.of();
        return xid.getFormatId() + "_" + hex.formatHex(xid.getGlobalTransactionId()) + "_"
                + hex.formatHex(xid.getBranchQualifier());
    }

    @Override
    public int getFormatId() {
        return format;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return transaction.clone();
    }

    @Override
    public byte[] getBranchQualifier() {
        return qualifier.clone();
    }

    @Override
    public String toString() {
        return text(this);
    }
}
