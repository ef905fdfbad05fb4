package dev.baton.testing;

/** Thrown when the servers of a test cannot inject a fault. The message names the fault and the kind of servers. */
public final class FaultNotSupportedException extends UnsupportedOperationException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param fault the name of the method that injects the fault, for example {@code hangDisk}
     * @param servers the kind of servers, for example {@code embedded servers}
     * @param remedy what the test can use instead
     */
    public FaultNotSupportedException(String fault, String servers, String remedy) {
        super("the fault '" + fault + "' is not supported with " + servers + ". " + remedy);
    }

    static FaultNotSupportedException of(String fault, TestMember member) {
        return new FaultNotSupportedException(fault, String.valueOf(member), "Use a different backend for this test.");
    }
}
