package example;

import com.google.protobuf.StringValue;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/** The definition that protoc would generate. Requests contain an ID, and responses a receipt in JSON. */
final class StockGrpc {

    private static final MethodDescriptor.Marshaller<StringValue> TEXT =
            ProtoUtils.marshaller(StringValue.getDefaultInstance());

    static final MethodDescriptor<StringValue, StringValue> TAKE = MethodDescriptor.newBuilder(TEXT, TEXT)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("example.Stock/Take")
            .build();

    private StockGrpc() {}
}
