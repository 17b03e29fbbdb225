# Validates the document at the URL, makes a client from it, and prints the result of one operation.
# Both the message and the result must fit their schemas.
use Mojo::Base -strict;
use JSON::Validator::Schema::OpenAPIv3;
use Mojo::JSON qw(decode_json);
use OpenAPI::Client;

my ($url, $operation, $message) = @ARGV;
# By default, the validator of Debian 13 would download the specification.
my $specification = '/usr/share/openapi-specification/schemas/v3.0/schema.yaml';
my $document = JSON::Validator::Schema::OpenAPIv3->new("$url/openapi.json",
  specification => $specification, coerce => {});
die "@{$document->errors}" if @{$document->errors};
my $client = OpenAPI::Client->new($document, base_url => $url, coerce => {});
my $response = $client->$operation({key => 'a b'}, json => decode_json $message)->res;
die $response->body unless $response->is_success;
my $schema = $document->get([qw(components schemas), $operation =~ s/_/./r . '.result']);
my @errors = $document->validate($response->json, $schema);
die "@errors" if @errors;
print $response->body;
