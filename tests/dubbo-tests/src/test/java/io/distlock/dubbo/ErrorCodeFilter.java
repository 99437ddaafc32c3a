package io.distlock.dubbo;

import org.apache.dubbo.rpc.AsyncRpcResult;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;
import org.springframework.jdbc.core.JdbcTemplate;

/** Maps a provider's exception to an error code, and writes an audit row if the call asks for one. */
public class ErrorCodeFilter implements Filter {

    private JdbcTemplate jdbc;

    public void setJdbcTemplate(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        audit(invocation, "audit-before");
        Result result = invoker.invoke(invocation);
        audit(invocation, "audit-after");
        return result.hasException()
                ? AsyncRpcResult.newDefaultAsyncResult(result.getException().getMessage(), invocation)
                : result;
    }

    private void audit(Invocation invocation, String step) {
        if (invocation.getArguments()[0].toString().contains(step)) {
            jdbc.update("INSERT INTO entry VALUES ('audit')");
        }
    }
}
