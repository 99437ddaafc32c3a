package example;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.client.GrpcChannelFactory;
import tools.jackson.databind.json.JsonMapper;

@Configuration
class GrpcClients {

    @Bean
    StockClient grpcCalls(GrpcChannelFactory channels, JsonMapper json) {
        Channel channel = channels.createChannel("stock");
        return (item, authorization) -> {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("Authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
            Channel authorized = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
            StringValue response =
                    ClientCalls.blockingUnaryCall(authorized, StockGrpc.TAKE, CallOptions.DEFAULT, StringValue.of(item.id()));
            return json.readValue(response.getValue(), Receipt.class);
        };
    }
}
