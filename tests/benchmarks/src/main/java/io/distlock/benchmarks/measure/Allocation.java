package io.distlock.benchmarks.measure;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;

/** The heap allocation of this process. Stateless. */
final class Allocation {

    private Allocation() {}

    /** Returns what all threads have allocated, including those that have ended, or 0 if the JDK does not report that. */
    static long totalBytes() {
        try {
            return (Long) ManagementFactory.getPlatformMBeanServer()
                    .getAttribute(new ObjectName(ManagementFactory.THREAD_MXBEAN_NAME), "TotalThreadAllocatedBytes");
        } catch (JMException unsupported) {
            return 0;
        }
    }
}
