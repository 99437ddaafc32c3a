package io.distlock.txn.handlers

import io.distlock.kotlin.eventually
import io.netty.buffer.ByteBufAllocator
import io.netty.buffer.ByteBufUtil
import io.netty.util.ResourceLeakDetector
import java.util.concurrent.CopyOnWriteArrayList

/** Tracks every Netty buffer until it is closed. */
class BufferLeaks : AutoCloseable {
    private val level = ResourceLeakDetector.getLevel()
    private val reports = CopyOnWriteArrayList<String>()

    init {
        // Otherwise, Netty records a stack trace for each byte that the multipart parser reads.
        System.setProperty("io.netty.leakDetection.acquireAndReleaseOnly", "true")
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID)
        ByteBufUtil.setLeakListener { _, records -> reports.add(records) }
    }

    /** Leaks one buffer on purpose. Its report shows that the detection works, and that earlier leaks have been collected. */
    fun find(): List<String> {
        ByteBufAllocator.DEFAULT.buffer(1).touch(CONTROL)
        eventually {
            System.gc()
            ByteBufAllocator.DEFAULT.buffer(1).release() // Netty reports leaks when it allocates
            reports.any { CONTROL in it }
        }
        return reports.filterNot { CONTROL in it }
    }

    override fun close() {
        ByteBufUtil.setLeakListener(null)
        ResourceLeakDetector.setLevel(level)
    }

    private companion object {
        const val CONTROL = "deliberate leak"
    }
}
