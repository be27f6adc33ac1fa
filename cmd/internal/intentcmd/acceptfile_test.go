package intentcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestAcceptFileErrors(t *testing.T) {
	const remedy = "copy the two words between the brackets at the end of the warning"
	const malformed = "expected NAME OBJECT, such as NoClients service/shop/prod/cart: " + remedy
	file := filepath.Join(t.TempDir(), "accepted.txt")
	for line, want := range map[string]string{
		"NoClients":                           malformed,
		"error: cart.yaml:1: the service has": malformed,
		"NoClient service/shop/prod/cart":     `unknown warning "NoClient": ` + remedy + ", or see `meshwright help reference/warnings`",
		"NoClients service/cart":              `"service/cart" is not an object's kind and full name: ` + remedy,
		"WarningsOmitted project/shop":        "WarningsOmitted can't be accepted, because it may stand for any warning: fix some of the listed warnings",
	} {
		const valid = "# a comment\r\nRuleIgnored rule/shop/prod/cart/web/allow-get\r\nGrantsOverlap project/shop\n"
		if err := os.WriteFile(file, []byte(valid+line), 0o600); err != nil {
			t.Fatal(err)
		}
		want = file + ":4: " + want
		if _, err := readAcceptFiles([]string{file}); fmt.Sprint(err) != want {
			t.Errorf("%s:\n got %v\nwant %s", line, err, want)
		}
	}
}
