module example {
    requires io.distlock.txn;
    requires io.distlock.txn.autoconfigure;
    requires io.distlock.txn.autoconfigure.messaging;
    requires io.distlock.txn.autoconfigure.remote;
    requires spring.aop;
    requires spring.beans;
    requires spring.boot;
    requires spring.boot.autoconfigure;
    requires spring.context;
    requires spring.core;

    exports example.shop;

    opens example.shop to
            io.distlock.txn.autoconfigure,
            spring.core;
}
