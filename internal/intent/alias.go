// Package intent has aliases of api/intent and internal/state, until all packages import those.
package intent

import (
	"github.com/meshwright/meshwright/api/intent"
	"github.com/meshwright/meshwright/internal/state"
)

type AccessPointSpec = intent.AccessPointSpec

const Acknowledge = state.Acknowledge

type Acknowledgment = intent.Acknowledgment

const Acquire = state.Acquire

type Action = intent.Action

const (
	Admin           = intent.Admin
	AllProjects     = intent.AllProjects
	Allow           = intent.Allow
	Ambient         = intent.Ambient
	AmbientEastWest = intent.AmbientEastWest
	AnyRole         = intent.AnyRole
)

type (
	AppliedCommand = state.AppliedCommand
	Authorization  = state.Authorization
)

const (
	AuthorizeAccessPoints = intent.AuthorizeAccessPoints
	AuthorizeClients      = intent.AuthorizeClients
	AuthorizeOpen         = intent.AuthorizeOpen
	BundleType            = intent.BundleType
)

var (
	CBORDecoding        = intent.CBORDecoding
	CBOREncoding        = intent.CBOREncoding
	CanonicalGatewayKey = intent.CanonicalGatewayKey
)

type (
	Certificates = intent.Certificates
	Change       = state.Change
)

var (
	CheckAgreement = intent.CheckAgreement
	CheckSubject   = intent.CheckSubject
	ClaimKey       = intent.ClaimKey
	ClientGroup    = intent.ClientGroup
)

type (
	ClientSpec    = intent.ClientSpec
	ClusterChoice = intent.ClusterChoice
)

var ClusterPath = intent.ClusterPath

type (
	ClusterRef  = intent.ClusterRef
	ClusterSpec = intent.ClusterSpec
	Command     = state.Command
	CommandKind = state.CommandKind
	Condition   = intent.Condition
)

const (
	Configure      = state.Configure
	Conflict       = intent.Conflict
	ControlRollout = state.ControlRollout
	Create         = intent.Create
	Created        = intent.Created
)

type (
	DNSZone   = intent.DNSZone
	DataPlane = intent.DataPlane
)

var (
	DecodeCommand   = state.DecodeCommand
	DecodeObject    = intent.DecodeObject
	DecodeRecords   = state.DecodeRecords
	DefaultSettings = intent.DefaultSettings
)

const (
	Delete        = intent.Delete
	Deleted       = intent.Deleted
	DeliverBoth   = intent.DeliverBoth
	DeliverBundle = intent.DeliverBundle
	DeliverXDS    = intent.DeliverXDS
)

type Delivery = intent.Delivery

const (
	Deny     = intent.Deny
	Dropped  = intent.Dropped
	EastWest = intent.EastWest
	Edge     = intent.Edge
)

var EditAllProjects = intent.EditAllProjects

const Editor = intent.Editor

type Effect = intent.Effect

const Egress = intent.Egress

var (
	ErrDiskFull       = intent.ErrDiskFull
	ErrTooLarge       = intent.ErrTooLarge
	ErrUnavailable    = intent.ErrUnavailable
	ErrUnknownCommand = state.ErrUnknownCommand
	ErrUnknownOutcome = intent.ErrUnknownOutcome
)

type (
	Error     = intent.Error
	ErrorKind = intent.ErrorKind
)

var (
	ErrorOf = intent.ErrorOf
	Errorf  = intent.Errorf
)

type (
	Exposure     = intent.Exposure
	External     = intent.External
	FailedObject = intent.FailedObject
	Failures     = intent.Failures
	FieldManager = intent.FieldManager
)

const Forbidden = intent.Forbidden

type Format = intent.Format

var FromRecords = state.FromRecords

type (
	Gateway         = intent.Gateway
	GatewayPorts    = intent.GatewayPorts
	GatewayRole     = intent.GatewayRole
	GeneratedObject = intent.GeneratedObject
)

const GeneratedPrefix = intent.GeneratedPrefix

var GeneratorResultPath = intent.GeneratorResultPath

type (
	GeneratorResultSpec = intent.GeneratorResultSpec
	GeneratorSpec       = intent.GeneratorSpec
	GeneratorTLS        = intent.GeneratorTLS
	GroupRef            = intent.GroupRef
	GroupSpec           = intent.GroupSpec
	Header              = state.Header
	HistoryEntry        = state.HistoryEntry
	HistoryGap          = state.HistoryGap
	IPFamily            = intent.IPFamily
)

const (
	IPv4 = intent.IPv4
	IPv6 = intent.IPv6
)

type InboundSpec = intent.InboundSpec

const (
	Ingress      = intent.Ingress
	IngressHTTP  = intent.IngressHTTP
	IngressHTTPS = intent.IngressHTTPS
)

type IngressPort = intent.IngressPort

const IngressServicePort = intent.IngressServicePort

var InitialSet = state.InitialSet

const (
	Installer = intent.Installer
	Invalid   = intent.Invalid
)

type (
	IstioInstall      = intent.IstioInstall
	IstioResourceSpec = intent.IstioResourceSpec
	Istiod            = intent.Istiod
	JWTRule           = intent.JWTRule
	JoinToken         = intent.JoinToken
	Kind              = intent.Kind
)

const (
	KindAccessPoint     = intent.KindAccessPoint
	KindClient          = intent.KindClient
	KindCluster         = intent.KindCluster
	KindGenerator       = intent.KindGenerator
	KindGeneratorResult = intent.KindGeneratorResult
	KindGroup           = intent.KindGroup
	KindInbound         = intent.KindInbound
	KindIstioResource   = intent.KindIstioResource
	KindLogicalCloud    = intent.KindLogicalCloud
	KindOutbound        = intent.KindOutbound
	KindRelay           = intent.KindRelay
	KindRelayAuthority  = intent.KindRelayAuthority
	KindRoleBinding     = intent.KindRoleBinding
	KindRollout         = intent.KindRollout
	KindRoutingRule     = intent.KindRoutingRule
	KindTrafficGroup    = intent.KindTrafficGroup
)

var Kinds = intent.Kinds

type (
	KubernetesMetadata = intent.KubernetesMetadata
	KubernetesObject   = intent.KubernetesObject
	Lease              = intent.Lease
	LegacyIstio        = intent.LegacyIstio
)

var ListenerPorts = intent.ListenerPorts

type LogicalCloudSpec = intent.LogicalCloudSpec

const Malformed = intent.Malformed

type Management = intent.Management

const (
	MaxFailures            = intent.MaxFailures
	MaxIdempotencyKeyBytes = state.MaxIdempotencyKeyBytes
	MaxIdempotencyKeys     = state.MaxIdempotencyKeys
	MaxOps                 = intent.MaxOps
)

type (
	Member     = intent.Member
	MemberRole = intent.MemberRole
	Metadata   = intent.Metadata
	Method     = intent.Method
)

var MissingRole = intent.MissingRole

const Mixed = intent.Mixed

var (
	NewSet  = state.NewSet
	NewSpec = intent.NewSpec
)

const (
	NewestFormat = state.NewestFormat
	NotFound     = intent.NotFound
)

type (
	Object       = intent.Object
	ObjectState  = intent.ObjectState
	Op           = intent.Op
	OutboundSpec = intent.OutboundSpec
	OutboundTLS  = intent.OutboundTLS
)

var (
	ParseClusterName = intent.ParseClusterName
	ParsePath        = intent.ParsePath
)

type (
	Path           = intent.Path
	PendingRestore = state.PendingRestore
	Placement      = intent.Placement
)

var PortName = intent.PortName

const Precondition = intent.Precondition

type Protocol = intent.Protocol

const (
	ProviderRFC2136 = intent.ProviderRFC2136
	Put             = intent.Put
	ReadReplica     = intent.ReadReplica
)

type Record = state.Record

const RelayAuthorityPath = intent.RelayAuthorityPath

type RelayAuthoritySpec = intent.RelayAuthoritySpec


var RelayPath = intent.RelayPath

type (
	RelayReport = intent.RelayReport
	RelaySpec   = intent.RelaySpec
)

const (
	RelayType = intent.RelayType
	Release   = state.Release
	Replaced  = intent.Replaced
)

var RequireRole = intent.RequireRole

const Restore = state.Restore

type (
	RestorePart = state.RestorePart
	Result      = state.Result
	Revision    = intent.Revision
)

const RevisionGap = state.RevisionGap

type (
	Role            = intent.Role
	RoleBindingSpec = intent.RoleBindingSpec
	RoleRequirement = intent.RoleRequirement
	RolloutControl  = state.RolloutControl
)

var RolloutPath = intent.RolloutPath

type (
	RolloutPlan     = state.RolloutPlan
	RolloutSpec     = intent.RolloutSpec
	RoutingRuleSpec = intent.RoutingRuleSpec
	Selector        = intent.Selector
	ServicePort     = intent.ServicePort
)

var ServiceSpec = intent.ServiceSpec

type Set = state.Set

const SetStoreID = state.SetStoreID

type Settings = intent.Settings

const Shadowed = intent.Shadowed

type SideEffects = state.SideEffects

const Sidecar = intent.Sidecar

type Spec = intent.Spec

var SplitLabel = intent.SplitLabel

type (
	StoredHistoryEntry = state.StoredHistoryEntry
	StoredObject       = state.StoredObject
	StoredVIP          = state.StoredVIP
	Subject            = intent.Subject
)

const (
	TLSMutual    = intent.TLSMutual
	TLSNone      = intent.TLSNone
	TLSSimple    = intent.TLSSimple
	ThisRevision = intent.ThisRevision
)

type TrafficGroupSpec = intent.TrafficGroupSpec

const Transact = state.Transact

type Transaction = state.Transaction

const Unchanged = intent.Unchanged

type (
	UnusedObject = intent.UnusedObject
	UnusedState  = intent.UnusedState
)

const Upgrade = state.Upgrade

type (
	User = intent.User
	VIP  = intent.VIP
)

const (
	Viewer = intent.Viewer
	Voter  = intent.Voter
)
