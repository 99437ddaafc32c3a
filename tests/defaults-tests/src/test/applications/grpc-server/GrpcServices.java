package example;

import com.google.protobuf.StringValue;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.util.Map;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.security.core.context.SecurityContextHolder;
import tools.jackson.databind.json.JsonMapper;

@Configuration
class GrpcServices {

    @Bean
    BindableService stockService(Stock stock, JsonMapper json) {
        return () -> ServerServiceDefinition.builder("example.Stock")
                .addMethod(StockGrpc.TAKE, ServerCalls.asyncUnaryCall((id, response) -> {
                    String user = SecurityContextHolder.getContext().getAuthentication().getName();
                    Receipt receipt = stock.take(new Item(id.getValue()), Map.of("protocol", "gRPC", "user", user));
                    response.onNext(StringValue.of(json.writeValueAsString(receipt)));
                    response.onCompleted();
                }))
                .build();
    }
}
