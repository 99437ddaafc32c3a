module example {
    requires io.distlock.txn.autoconfigure;
}
