package io.distlock.txn.autoconfigure.http.feign;

import feign.Capability;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import java.util.Optional;

/** Creates what the auto-configuration adds to Feign clients. It cannot run in this module, whose tests lack Spring Cloud OpenFeign. */
public final class FeignCapabilities {

    private FeignCapabilities() {}

    public static Capability of(BranchCaller caller) {
        return new BranchCapability(new FeignBranches(caller, Optional.empty()));
    }
}
